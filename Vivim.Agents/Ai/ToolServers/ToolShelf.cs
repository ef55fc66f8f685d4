using Vivim.Agents.Ai.Tools;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>
/// The tools that depend on no agent: the node's own, the operator's programs, and the approved tools of servers.
/// The last change while the node runs, and each change makes a new <see cref="Toolbox"/>. Thread-safe.
/// </summary>
internal sealed class ToolShelf(
    IReadOnlyList<Tool> own, ServerWatch watch, ServerCalls calls, Func<IEnumerable<Tool>, Toolbox> createToolbox)
{
    private readonly Lock gate = new();
    private object? source;
    private Snapshot snapshot = new([], createToolbox(own), []);

    public Toolbox Current => Read().Toolbox;

    /// <summary>The servers' tools that people's assistants may call.</summary>
    public IReadOnlyList<Tool> ForAssistants => Read().ForAssistants;

    /// <summary>Whether a name is that of a tool which no server may replace.</summary>
    public bool IsOwn(string name) => own.Any(tool => tool.Name == name);

    /// <summary>Returns a toolbox that has some tools, even if another node has only just approved them.</summary>
    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN.</exception>
    public async Task<Toolbox> Require(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        if (names.Any(ServerToolName.IsValid)) await watch.Refresh(cancellation);
        var toolbox = Current;
        foreach (var name in names)
        {
            if (ServerToolName.IsValid(name) && !toolbox.Names.Contains(name)) throw ServerToolName.RefuseUnapproved(name);
            toolbox.Require(name);
        }

        return toolbox;
    }

    private Snapshot Read()
    {
        lock (gate)
        {
            var servers = watch.Servers;
            if (ReferenceEquals(servers, source)) return snapshot;
            source = servers;

            // Most answers of a server change nothing, and a new toolbox restarts the agents that use it.
            List<Usable> usable =
            [
                .. servers.Values.SelectMany(
                    server => server.ListTools().Where(tool => tool.State == ServerToolState.Approved && !IsOwn(tool.Name)),
                    (server, tool) => new Usable(server.Record.Server, tool)),
            ];
            if (!usable.SequenceEqual(snapshot.Usable)) snapshot = CreateSnapshot(usable);
            return snapshot;
        }
    }

    private Snapshot CreateSnapshot(List<Usable> usable)
    {
        var toolbox = createToolbox([.. own, .. usable.Select(one => calls.CreateTool(one.Server, one.Tool))]);
        var forAssistants = usable.Where(one => one.Tool.Approval.IsForAssistants).Select(one => toolbox.Require(one.Tool.Name));
        return new Snapshot(usable, toolbox, [.. forAssistants]);
    }

    private sealed record Usable(ToolServer Server, ServerTool Tool);

    private sealed record Snapshot(List<Usable> Usable, Toolbox Toolbox, List<Tool> ForAssistants);
}
