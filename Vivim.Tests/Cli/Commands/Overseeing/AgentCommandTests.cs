using System.Text.Json;
using Vivim.Cli.Commands.Overseeing;
using Vivim.Cli.Output;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Content;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Cli.Commands.Overseeing;

[SoakTest(SoakPart.Nodes)]
public sealed class AgentCommandTests : IDisposable
{
    /// <summary>The worker stays failed, and the agent proposes only what the test assigns.</summary>
    private const string Settings = """
        workers.gc.retry { first-pause = 600s, longest-pause = 600s }
        network-health.grace-period = 600s
        agents.network-health.interval = 200ms
        """;

    private readonly NodeFiles files = new();

    public void Dispose() => files.Dispose();

    [Theory]
    [SystemTest(SystemPart.Ai)]
    [InlineData("agents stop", "either an agent's NAME or --all")]
    [InlineData("agents stop moderation --all", "either an agent's NAME or --all")]
    [InlineData("agents approve first", "ID is a number from 1")]
    [InlineData("agents show 0", "ID is a number from 1")]
    [InlineData("agents log 7up", "NAME begins with a letter")]
    [InlineData("agents log --limit 101", "from 1 to 100")]
    [InlineData("agents override 1 --arguments {}", "--arguments needs --tool")]
    [InlineData("agents feedback 1", "good or bad")]
    [InlineData("agents feedback 1 fine", "'fine' not recognized")]
    [InlineData("agents feedback moderation good", "give its ID")]
    [InlineData("operator admit CODE --read-only --oversee-agents", "--read-only excludes")]
    public async Task A_wrong_command_line_names_its_fault(string line, string fault) =>
        Assert.Matches(fault, await Run(null, line, ExitCodes.Usage));

    [Fact]
    [SystemTest(SystemPart.Ai)]
    public void A_long_call_is_shown_whole()
    {
        using var output = new StringWriter();
        var decision = new V1.Decision { Call = new() { Tool = "send", Arguments = new string('#', 10_000) } };

        new Terminal(json: false, output, TextWriter.Null).Show("", page => page.WriteSummary(decision));

        Assert.Equal(10_000, output.ToString().Count(character => character == '#'));
    }

    /// <summary>One test goes through all verbs, because each start takes seconds.</summary>
    [Fact]
    public async Task An_operator_oversees_an_agent_from_its_start_to_the_emergency_stop()
    {
        await using var node = await NodeProcess.StartAsync(files, Settings);
        await Run(node, "agents start network-health");
        Assert.Matches("in need now: none", await Run(node, "agents assign repair_network gc-local", ExitCodes.Failure));
        await Run(node, "workers crash gc-local");
        await Eventually.ValueAsync(
            () => Run(node, "agents show network-health"),
            text => text.Contains("watching: worker gc-local has failed", StringComparison.Ordinal),
            text => text);

        Assert.Matches(": denied", await Run(node, $"agents deny {await Propose(node)} --reason later"));
        Assert.Matches(": overridden", await Run(node, $"agents override {await Propose(node)}"));
        var id = await Propose(node);
        Assert.Matches($"vivim agents approve {id},", await Run(node, "agents list"));
        await Run(node, $"agents approve {id} --digest {new string('0', 64)}", ExitCodes.Failure);
        Assert.Matches("""(?s): done.*restart_worker {"worker":"gc-local"}""", await Run(node, $"agents approve {id}"));
        Assert.Matches("(?s)History:.*awaiting-approval.*started.*done", await Run(node, $"agents show {id}"));

        await Run(node, $"agents feedback {id} good thanks");
        Assert.Matches("(?s)bad, by .*later.*good, by .*thanks", await Run(node, "agents feedback"));
        var compensation = $$"""agents override {{id}} --tool restart_worker --arguments {"worker":"nobody"}""";
        Assert.Matches("there is no worker nobody", await Run(node, compensation, ExitCodes.Failure));

        await Run(node, "agents stop --all --reason drill");
        Assert.Matches("(?s)paused.*EMERGENCY STOP.*drill.*vivim agents resume", await Run(node, "agents list"));
        await Run(node, "agents resume");
        await Run(node, "agents stop network-health");
        Assert.Matches("(?s)emergency-stop.*resumed.*agent-stopped.*--before", await Run(node, "agents log -n 3"));
        Assert.Matches("PASS  approvals", await Run(node, "audit"));
    }

    private async Task<string?> Propose(NodeProcess node)
    {
        var assignment = JsonElement.Parse(await Run(node, "agents assign repair_network gc-local --json"));
        return assignment.GetProperty("decisions")[0].GetString();
    }

    private async Task<string> Run(NodeProcess? node, string line, int expected = ExitCodes.Success)
    {
        string[] words = [.. line.Split(' '), "--key", Path.Combine(files.Data, "keys", "operator.key")];
        var (exitCode, output, error) = await new CommandLine(files.PathOf("keys")).RunAsync(node, words);
        Assert.True(exitCode == expected, $"{line} ends with {exitCode}: {output}{error}");
        return output + error;
    }
}
