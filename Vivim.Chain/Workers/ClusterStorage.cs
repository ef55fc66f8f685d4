using Vivim.Actors.Health;
using Vivim.Actors.Parts;
using Vivim.Actors.Workers;
using Vivim.Chain.Disks;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.V1;

namespace Vivim.Chain.Workers;

/// <summary>Collects the storage reports of a cluster's nodes from their gc workers. Thread-safe.</summary>
internal sealed class ClusterStorage(PartContext node, DiskWatch watch) : IClusterStorage
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    public async Task<ShowStorageResponse> Show(CancellationToken cancellation)
    {
        var own = node.Cluster.NodeName;
        var others = node.Offers.Require<IExpectedNodes>().Expected().Where(other => other.Name != own);

        // A full disk may have stopped this node's workers, so it answers for itself.
        var reports = await Task.WhenAll(
            others.Select(other => Ask(other.Name, other.IsUp, cancellation)).Append(watch.Report(cancellation)));
        return new ShowStorageResponse { Nodes = { reports.OrderBy(report => report.Node, StringComparer.Ordinal) } };
    }

    private async Task<NodeStorageReport> Ask(string name, bool isUp, CancellationToken cancellation)
    {
        if (!isUp) return new NodeStorageReport { Node = name, Problem = "it is not up; see: vivim nodes list" };
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(AnswerTimeout);
        var worker = $"{new WorkerId(GcWorker.TypeName, name)}";
        try
        {
            var call = new CallWorker(worker, GcWorker.ReportStorage, Request: default);
            var answer = await node.Offers.Require<NodeWorkers>().Call(call, onOutput: null, timeout.Token)
                .WaitAsync(timeout.Token);
            return NodeStorageReport.Parser.ParseFrom(answer.Span);
        }
        catch (Exception e)
            when (e is WorkerRequestException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            var problem = $"its worker {worker} does not answer: call that node itself";
            return new NodeStorageReport { Node = name, Problem = problem };
        }
    }
}
