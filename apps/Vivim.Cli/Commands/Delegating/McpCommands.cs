using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Vivim.Cli.Keys;
using Vivim.Cli.Mcp;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Delegating;

/// <summary><c>vivim mcp grant|list|revoke|stdio</c>: lets an AI client work for a person (docs/guides/mcp.md).</summary>
internal static class McpCommands
{
    private const string DefaultUrl = "http://127.0.0.1:8080/mcp";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    public static Command Build(CommandRunner vivim) => new("mcp", "Let an AI client read and act for you")
    {
        Grant(vivim),
        List(vivim),
        Revoke(vivim),
        McpDecisionCommands.Log(vivim),
        McpDecisionCommands.Approve(vivim),
        McpDecisionCommands.Deny(vivim),
        Stdio(vivim),
    };

    private static Command Grant(CommandRunner vivim)
    {
        var terms = new GrantOptions();
        var stdio =
            new Option<bool>("--stdio") { Description = "Print the configuration for a client that starts a command" };
        var command = new Command(
            "grant", "With your signing key: make a token for a client. It only reads, unless you name tools");
        terms.AddTo(command);
        command.Add(stdio);
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var owner = await context.PersonAsync(key, cancellationToken);
            var created = await context.Client.Grants(key).CreateAsync(
                owner, terms.Read(context.Arguments), cancellationToken);
            new KnownChanges(context.Keys, owner.Did).Add(created.Grant.Device);
            if (GrantPermissions.DerivePurpose(created.Grant.Tools) == Device.AgentMessagesPurpose)
            {
                context.Terminal.Warn(
                    "your operator holds this grant's key, and could use it to read your new private messages");
            }

            var configuration = context.Arguments.GetValue(stdio)
                ? ClientConfiguration.ForStdio(created.Url, created.Token)
                : ClientConfiguration.ForHttp(created.Url, created.Token);
            context.Terminal.Show(new { created.Token, created.Url, grant = ToJson(created.Grant), configuration }, page =>
            {
                WriteGrant(page, created.Grant);
                page.Line($"  token    {created.Token}");
                page.Line($"\nThe token is shown only this once. Paste this into your client's MCP settings:");
                foreach (var line in JsonSerializer.Serialize(configuration, Indented).Split('\n')) page.Line($"{line}");
            });
            return ExitCodes.Success;
        });
    }

    private static Command List(CommandRunner vivim) =>
        vivim.ManageGrants(new Command("list", "List your grants"), async (grants, context, cancellationToken) =>
        {
            var all = await grants.ListAsync(cancellationToken);
            context.Terminal.Show(new { grants = all.Select(ToJson) }, page =>
            {
                if (all.Count == 0) page.Line($"No grants. To make one: vivim mcp grant --name NAME");
                foreach (var grant in all) WriteGrant(page, grant);
            });
        });

    private static Command Revoke(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "The grant's name or id" };
        var command = new Command("revoke", "End a grant at every node, and remove its device") { name };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var grants = context.Client.Grants(key);
            var wanted = context.Arguments.GetRequiredValue(name);

            // The newest comes first, and only it can be in force.
            var grant = (await grants.ListAsync(cancellationToken))
                .FirstOrDefault(one => one.Name == wanted || one.Id == wanted)
                ?? throw new CommandFailedException(
                    ErrorReason.GrantUnknown.Name, $"you have no grant '{wanted}'; see: vivim mcp list");
            var revoked = await grants.RevokeAsync(grant.Id, cancellationToken);
            try
            {
                await grants.RemoveDeviceAsync(
                    await context.PersonAsync(key, cancellationToken), revoked, cancellationToken);
                revoked.HasDevice = false;
            }
            catch (VivimException e)
            {
                context.Terminal.Remark(
                    $"Its device stays: {e.Message}. To remove it, repeat this with your signing key.");
            }

            context.Terminal.ShowLine(ToJson(revoked), $"{revoked.Name} is revoked");
            return ExitCodes.Success;
        });
    }

    private static Command Stdio(CommandRunner vivim)
    {
        var url = new Option<Uri>("--url")
        {
            Description = $"The node's MCP address (default {DefaultUrl})",
            HelpName = "URL",
            CustomParser = ParseUrl,
        };
        var description = $"Serve MCP on the standard streams, with the token in {ClientConfiguration.TokenVariable}";
        return vivim.Run(new Command("stdio", description) { url }, async (context, cancellationToken) =>
        {
            var token = EnvironmentText.Read(ClientConfiguration.TokenVariable) ?? "";
            if (token.Length == 0 || !token.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
            {
                throw new CommandFailedException(
                    ErrorReason.TokenMissing.Name,
                    $"set {ClientConfiguration.TokenVariable} to the token of: vivim mcp grant --stdio");
            }

            var bridge = new StdioBridge(context.Arguments.GetValue(url) ?? new Uri(DefaultUrl), token, context.Terminal);
            await bridge.RunAsync(Terminal.OpenInput(), cancellationToken);
            return ExitCodes.Success;
        });
    }

    private static Uri? ParseUrl(ArgumentResult result)
    {
        if (HostName.TryParseUrl(result.Tokens[0].Value, out var url) && url.Scheme is "http" or "https")
        {
            return url;
        }

        result.AddError($"--url is an address such as {DefaultUrl}");
        return null;
    }

    private static void WriteGrant(Page page, V1.Grant grant)
    {
        var until = grant.State == V1.GrantState.Active ? $" until {UtcTime.Of(grant.ExpiresMs)}" : "";
        page.Line($"{grant.Name}: {grant.State.ToWord()}{until}");
        if (grant.Client is { } client) page.Line($"  client   {client.Name}, signed in at {client.RedirectHost}");
        if (grant.Tools.Count == 0)
        {
            page.Line($"  may      only read");
            page.Line($"  rate     {grant.CallsPerMinute} calls a minute");
        }
        else
        {
            page.Line($"  may      read, {string.Join(", ", grant.Tools)}");
            page.Line($"  level    {grant.Level.ToWord()}: {ExplainLevel(grant.Level)}");
            page.Line($"  rate     {grant.CallsPerMinute} calls a minute, {grant.ActsPerHour} acts an hour");
        }

        var budget = AiAmounts.Dollars(grant.DailyBudgetMicros);
        page.Line($"  budget   {budget} a day, {AiAmounts.Dollars(grant.SpentTodayMicros)} spent");
    }

    private static string ExplainLevel(V1.AutonomyLevel level) => level switch
    {
        V1.AutonomyLevel.Manual => "you approve each act with your own key",
        V1.AutonomyLevel.Advisory => "you approve each act, in the client or with your own key",
        V1.AutonomyLevel.Assisted => "an act waits a while, in which you can deny it",
        V1.AutonomyLevel.Autonomous => "you approve only what is irreversible",
        _ => "the client acts alone",
    };

    private static object ToJson(V1.Grant grant) => new
    {
        grant.Id,
        grant.Name,
        state = grant.State.ToWord(),
        grant.Tools,
        level = grant.Level.ToWord(),
        grant.CallsPerMinute,
        grant.ActsPerHour,
        grant.DailyBudgetMicros,
        grant.SpentTodayMicros,
        grant.CreatedMs,
        grant.ExpiresMs,
        grant.Device,
        grant.HasDevice,
        client = grant.Client is { } client ? new { client.Name, client.RedirectHost, client.DocumentHost } : null,
    };
}
