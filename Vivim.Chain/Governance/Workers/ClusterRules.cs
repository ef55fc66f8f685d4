using Vivim.Actors.Health;
using Vivim.Actors.Messaging;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.Encoding;

namespace Vivim.Chain.Governance.Workers;

/// <summary>
/// Finds out which rules the nodes of this cluster have. Any of them may run a validator, so during a rolling upgrade
/// the worker's own node cannot speak for it.
/// </summary>
internal sealed class ClusterRules(IChain chain, IExpectedNodes nodes, WorkerBus bus, TimeProvider clock)
{
    private const string TypeName = "node-rules";

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(4);

    /// <summary>Answers for this node until the result is disposed.</summary>
    public IDisposable Serve(string node) => bus.Respond(GetAddress(node), TypeName, async (_, cancellation) =>
    {
        var newest = await chain.State.Read(TypeName, (_, tip) => tip.NewestRules, cancellation);
        return new CanonicalWriter(4).U32(newest.Value).ToArray();
    });

    /// <summary>Lists the nodes that are up, and do not confirm that they have a version.</summary>
    public async Task<IReadOnlyList<string>> ListLacking(uint version, CancellationToken cancellation)
    {
        var names = nodes.Expected().Where(node => node.IsUp).Select(node => node.Name).ToList();
        var versions = await Task.WhenAll(names.Select(name => Ask(name, cancellation)));
        return [.. names.Where((_, i) => versions[i] < version)];
    }

    private static string GetAddress(string node) => $"{TypeName}-{node}";

    /// <returns>0 if the node does not answer.</returns>
    private async Task<uint> Ask(string node, CancellationToken cancellation)
    {
        var request = new WorkerMessage(
            Id: $"{Guid.NewGuid():n}",
            From: GovernanceWorker.TypeName,
            To: GetAddress(node),
            TypeName,
            Payload: default,
            MessagePriority.Normal,
            AnswerTimeout,
            CorrelationId: null,
            clock.GetUtcNow());
        try
        {
            var answer = await bus.Request(request).WaitAsync(cancellation);
            return new CanonicalReader(answer.Payload.Span).U32();
        }
        catch (WorkerRequestException)
        {
            return 0;
        }
    }
}
