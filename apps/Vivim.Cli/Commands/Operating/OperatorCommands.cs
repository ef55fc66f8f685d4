using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim operator admit|list|revoke</c>.</summary>
internal static class OperatorCommands
{
    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromHours(12);

    public static Command Build(CommandRunner vivim) => new("operator", "The browsers that may open the page /operate")
    {
        Admit(vivim),
        List(vivim),
        Revoke(vivim),
    };

    private static Command Admit(CommandRunner vivim)
    {
        var code = CodeArgument();
        var lifetime = AiAmounts.Duration("--for", "How long the rights last (default 12h, at most 90d)");
        var readOnly = new Option<bool>("--read-only") { Description = "The browser may not restart workers" };
        var oversee = new Option<bool>("--oversee-agents")
        {
            Description = "The browser may also approve, deny and override agents' decisions, and set or end the emergency stop",
        };
        var moderate = new Option<bool>("--moderate") { Description = "The browser may also read reports, and take content down" };
        var moderateOnly = new Option<bool>("--moderate-only") { Description = "The browser may moderate, and nothing else" };
        var name = new Option<string>("--name") { Description = "Whose browser it is, for the list", HelpName = "TEXT" };
        var command = new Command("admit", "Let a browser watch the cluster and restart workers")
        {
            code, lifetime, readOnly, oversee, moderate, moderateOnly, name,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(readOnly) && result.GetValue(oversee)) result.AddError("--read-only excludes --oversee-agents");
            if (result.GetValue(readOnly) && result.GetValue(moderate)) result.AddError("--read-only excludes --moderate");
            if (result.GetValue(moderateOnly) && (result.GetValue(readOnly) || result.GetValue(oversee)))
            {
                result.AddError("--moderate-only excludes --read-only and --oversee-agents");
            }
        });
        return Operate(vivim, command, async (admissions, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            List<V1.OperatorRight> rights = [V1.OperatorRight.View];
            if (!arguments.GetValue(readOnly)) rights.Add(V1.OperatorRight.RestartWorkers);
            if (arguments.GetValue(oversee)) rights.Add(V1.OperatorRight.OverseeAgents);
            if (arguments.GetValue(moderate)) rights.Add(V1.OperatorRight.Moderate);
            if (arguments.GetValue(moderateOnly)) rights = [V1.OperatorRight.Moderate];
            var admission = await admissions.AdmitAsync(
                arguments.GetRequiredValue(code),
                rights,
                arguments.GetValue(lifetime) ?? DefaultLifetime,
                arguments.GetValue(name) ?? "",
                cancellationToken);
            context.Terminal.Show(
                ToJson(admission),
                ("admitted", admission.Code),
                ("rights", string.Join(", ", RightsOf(admission))),
                ("until", UtcTime.Of(admission.ExpiresAtMs)));
        });
    }

    private static Command List(CommandRunner vivim) =>
        Operate(vivim, new Command("list", "List the admitted browsers"), async (admissions, context, cancellationToken) =>
        {
            var all = await admissions.ListAsync(cancellationToken);
            context.Terminal.Show(new { admissions = all.Select(ToJson) }, page =>
            {
                if (all.Count == 0) page.Line($"No browser is admitted.");
                foreach (var one in all)
                {
                    var rights = string.Join(',', RightsOf(one));
                    page.Line($"{one.Code}  until {UtcTime.Of(one.ExpiresAtMs)}  {rights}  {one.Name}");
                }
            });
        });

    private static Command Revoke(CommandRunner vivim)
    {
        var code = CodeArgument();
        var command = new Command("revoke", "Take a browser's rights away") { code };
        return Operate(vivim, command, async (admissions, context, cancellationToken) =>
        {
            var revoked = context.Arguments.GetRequiredValue(code);
            await admissions.RevokeAsync(revoked, cancellationToken);
            context.Terminal.ShowLine(new { revoked }, $"{revoked} is no longer admitted");
        });
    }

    private static Argument<string> CodeArgument() => new("CODE") { Description = "The code that the page /operate shows" };

    private static Command Operate(
        CommandRunner vivim, Command command, Func<AdmissionOperator, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.OperateAdmissions(key), body);

    private static IEnumerable<string> RightsOf(V1.Admission admission) =>
        admission.Rights.Select(right => KebabCase.Of($"{right}"));

    private static object ToJson(V1.Admission admission) =>
        new { admission.Code, admission.Name, rights = RightsOf(admission), admission.ExpiresAtMs, admission.AdmittedBy };
}
