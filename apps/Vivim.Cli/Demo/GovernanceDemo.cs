using System.Diagnostics;
using System.Text.Json;
using Google.Protobuf;
using Vivim.Cli.Output;
using Vivim.Protocol.Governance;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Demo;

/// <summary>
/// On a development chain of its own, a validator proposes a change and votes for it. Nothing can hurry it: the
/// node's worker closes the voting and executes it after the timelock.
/// </summary>
internal sealed class GovernanceDemo : DemoScript
{
    private const string Parameter = "quotaActions";
    private const ulong NewValue = 3_000;

    /// <summary>Shorter than a development chain's usual 30 s and 15 s, since nobody has to type here.</summary>
    private const string Settings = "vivim.genesis { voting-time = 8s, timelock = 5s }";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly GatewayProcess node;

    /// <param name="show">Called after each step.</param>
    public GovernanceDemo(string gateway, OpenCommandLine open, Action<DemoStep> show)
        : base(open, show) => node = new GatewayProcess(gateway, Folder) { ConfigFile = ConfigFile };

    private string ConfigFile => Path.Combine(Folder, "demo.conf");

    private string ValidatorKey => Path.Combine(Folder, "keys", "validator.key");

    public override async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        return await StepAsync("start a node", node.CommandLine, () => StartAsync(cancellationToken))
            && await TypeAsync("its validator has tokens", "wallet", DescribeBalance)
            && await TypeAsync("read a parameter", "gov params", json => $"{Parameter} is {ReadValue(json)}")
            && await RefuseAsync(
                "a value that would stop the chain", $"gov propose parameter {Parameter} 0", "PARAMETER_INVALID")
            && await TypeAsync("propose a change", $"gov propose parameter {Parameter} {NewValue}", DescribeProposal)
            && await TypeAsync("vote", "gov vote 1 yes", json => $"yes has {Parse<V1.GovernanceProposal>(json).Yes} of 1")
            && await AwaitAsync(
                "the voting closes", "gov show 1", json => ReadProposal(json).ClosedMs > 0, "its timelock begins")
            && await AwaitAsync("the worker executes it", "gov show 1", IsExecuted, "the timelock is over")
            && await AwaitAsync(
                "the value has changed", "gov params", json => ReadValue(json) == NewValue, $"{Parameter} is {NewValue}")
            && await RefuseAsync("it runs only once", "gov execute 1", "PROPOSAL_ENDED")
            && await TypeAsync("the deposit is back", "wallet", DescribeBalance)
            && await TypeAsync("re-execute the chain", "chain verify", DescribeSupply);

        Task<bool> TypeAsync(string title, string command, Func<JsonElement, string> describe) =>
            StepAsync(title, $"vivim {command}", async () =>
                describe(Succeeded(await RunCommandAsync(command, cancellationToken)).Json));

        Task<bool> RefuseAsync(string title, string command, string reason) =>
            StepAsync(title, $"vivim {command}", async () =>
            {
                var outcome = await RunCommandAsync(command, cancellationToken);
                return outcome.Error.Contains(reason, StringComparison.Ordinal)
                    ? outcome.Message
                    : throw Fail($"it has not failed with {reason}");
            });

        Task<bool> AwaitAsync(string title, string command, Func<JsonElement, bool> isDone, string detail) =>
            StepAsync(title, $"vivim {command}", async () =>
            {
                await PollAsync(command, isDone, cancellationToken);
                return detail;
            });
    }

    public override void Dispose()
    {
        node.Dispose();
        base.Dispose();
    }

    private async Task<string> StartAsync(CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(ConfigFile, Settings, cancellationToken);
        await node.StartAsync(cancellationToken);
        return $"ready at {node.Node.OriginalString}; the commands below add --key {ValidatorKey}";
    }

    private Task<Outcome> RunCommandAsync(string command, CancellationToken cancellationToken) =>
        CommandAsync(node.Node, [.. command.Split(' '), "--key", ValidatorKey], cancellationToken);

    private async Task PollAsync(string command, Func<JsonElement, bool> isDone, CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        while (!isDone(Succeeded(await RunCommandAsync(command, cancellationToken)).Json))
        {
            if (clock.Elapsed > Timeout) throw Fail($"that has not happened within {Timeout.TotalSeconds} s");
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    private static bool IsExecuted(JsonElement json) => ReadProposal(json) switch
    {
        { Stage: V1.ProposalStage.Executed } => true,
        { EndedMs: 0 } => false,
        var ended => throw Fail($"the proposal has ended as {ended.Stage}"),
    };

    private static string DescribeBalance(JsonElement json) => FormatUnits(json.GetProperty("balance"));

    private static string DescribeSupply(JsonElement json) =>
        $"all tokens add up to {FormatUnits(json.GetProperty("supply"))}";

    private static string FormatUnits(JsonElement units) => TokenAmount.Format(ulong.Parse($"{units}"));

    private static string DescribeProposal(JsonElement json)
    {
        var proposal = Parse<V1.GovernanceProposal>(json);
        return $"proposal {proposal.Id} would {proposal.Summary}, for a deposit of {TokenAmount.Format(proposal.Content.Deposit)}";
    }

    private static V1.GovernanceProposal ReadProposal(JsonElement json) => Parse<V1.GetProposalResponse>(json).Proposal;

    private static ulong ReadValue(JsonElement json) =>
        Parse<V1.GetGovernanceResponse>(json).Parameters.Single(parameter => parameter.Name == Parameter).Value;

    private static T Parse<T>(JsonElement json)
        where T : IMessage, new() => JsonParser.Default.Parse<T>(json.GetRawText());

    private static CommandFailedException Fail(string message) => new("DEMO_FAILED", message);
}
