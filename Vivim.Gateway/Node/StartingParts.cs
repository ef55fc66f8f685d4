using Vivim.Actors.Parts;

namespace Vivim.Gateway.Node;

/// <summary>The starts of a node's parts, each halted before the stage that it waits for.</summary>
internal sealed class StartingParts(PartContext node) : IAsyncDisposable
{
    private readonly List<(string Name, IAsyncEnumerator<NodeStage> Start)> waiting = [];

    /// <summary>Runs a part up to its first stage.</summary>
    public async Task Begin(INodePart part, CancellationToken cancellation)
    {
        var start = part.Start(node, cancellation).GetAsyncEnumerator(cancellation);
        if (await start.MoveNextAsync()) waiting.Add((part.Declaration.Name, start));
    }

    /// <summary>Runs one stage of each part that waits for it, in the order of the parts.</summary>
    /// <exception cref="InvalidOperationException">A part asks for a stage that is over.</exception>
    public async Task Run(NodeStage stage)
    {
        foreach (var part in waiting.FindAll(part => part.Start.Current == stage))
        {
            node.Part = part.Name;
            if (!await part.Start.MoveNextAsync()) waiting.Remove(part);
            else if (part.Start.Current <= stage)
                throw new InvalidOperationException($"the part {part.Name} waits for the stage {part.Start.Current} after {stage}");
        }

        node.Part = PartContext.HostPart;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in waiting) await part.Start.DisposeAsync();
    }
}
