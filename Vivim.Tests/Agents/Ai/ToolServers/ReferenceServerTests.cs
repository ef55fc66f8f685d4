using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway.Mcp;

namespace Vivim.Tests.Agents.Ai.ToolServers;

/// <summary>An agent against MCP's reference server, the npm package @modelcontextprotocol/server-everything.</summary>
[Collection(OwnAgentCollection.Name)]
[SystemTest(SystemPart.Mcp)]
public sealed class ReferenceServerTests(OwnAgentNode node) : IAsyncLifetime
{
    private const string Sum = "everything__get_sum";
    private const string Slow = "everything__trigger_long_running_operation";

    private readonly TemporaryFolder folder = new();
    private readonly int port = FreePort.Next();
    private LoggedProcess? server;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (server is not null) await server.KillAsync();
        server?.Dispose();
        folder.Dispose();
        await node.Reset();
    }

    [Fact]
    public async Task An_agent_uses_its_tools_and_the_emergency_stop_halts_that()
    {
        Need.Present(OfficialTools.Missing);
        server = LoggedProcess.Start([Interop.Node, OfficialTools.PathOf("reference-server.mjs"), $"{port}"], folder.PathOf("log"));
        await Eventually.Async(() => Task.FromResult(CountLines("listening on port") > 0));
        var added = await node.Ai.AddToolServerAsync(
            new() { Name = "everything", Address = $"http://127.0.0.1:{port}/mcp", AllowsPrivateAddress = true, TimeoutMs = 300_000 });
        foreach (var tool in added.Tools)
        {
            var effect = tool.Name == Sum ? ToolEffect.None : ToolEffect.Unspecified;
            await node.Ai.ApproveServerToolAsync(new() { Server = added.Name, Tool = tool.Name, Hash = tool.Hash, Effect = effect });
        }

        node.World.Model = request => request.Results.Count == 0
            ? $$"""{{Sum}} {"a":19,"b":23}"""
            : ModelRequest.Propose(Slow, new { duration = 280, steps = 1 });
        await node.Start("counter", "on-demand=true", "max-steps=1", $"tools={Sum},{Slow}");
        var proposal = Assert.Single(await node.Agents.Decide("counter", "Add, and then take your time."));
        Assert.Contains("42", Assert.Single(node.ListRequests("counter")[^1].Results), StringComparison.Ordinal);
        Assert.Equal(DecisionState.AwaitingApproval, proposal.State);

        var sessions = CountLines("Session initialized");
        await node.Agents.Approve(proposal);
        await node.Agents.Await(proposal.Id, DecisionState.Started);
        await Eventually.Async(() => Task.FromResult(CountLines("Session initialized") > sessions));
        await node.Agents.StopAllAgentsAsync(new() { Reason = "a test" });

        var halted = await node.Agents.Await(proposal.Id, DecisionState.InDoubt);
        Assert.Equal("the act may have happened: a stop has cancelled the call", halted.Note);
        await node.Agents.ResumeAgentsAsync(new());
        await node.Ai.RemoveToolServerAsync(new() { Name = added.Name });
    }

    private int CountLines(string words) =>
        File.Exists(server!.Log) ? File.ReadLines(server.Log).Count(line => line.Contains(words, StringComparison.Ordinal)) : 0;
}
