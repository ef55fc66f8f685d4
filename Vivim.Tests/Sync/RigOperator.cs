using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Replicas.Logs;
using Vivim.Storage.Tables;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Tests.Sync;

/// <summary>An operator's rules and tables without a node, and so without its checks of keys.</summary>
internal sealed record RigOperator(ReplicaRig Rig, SqlDatabase Database, LogQuota Quota)
{
    public T Read<T>(Func<OperationTable, T> read) => Database.Read(sql => read(new OperationTable(sql, Rig.Person)));

    public Exchange Serve(RigDevice device) => (request, _) =>
    {
        SyncPacket answer = null!;
        try
        {
            Database.Transact(sql => answer = Answer(sql, device, request));
        }
        catch (CallRefusedException e)
        {
            throw new VivimException(e.Reason.Name, e.Message);
        }

        return Task.FromResult(answer);
    };

    private SyncPacket Answer(Sql sql, RigDevice device, SyncPacket request)
    {
        var logs = new PersonLogs(sql, Rig.Person, Quota);
        if (request.Object is { } sent)
        {
            var operations = Batch.Verify(sent.Changes.Operations, Rig.Person, ReplicaRig.ChainId, Rig.Clock.GetUtcNow());
            return SyncMessages.Head(logs.Store(operations).Answer.State);
        }

        return request.Head is { } head
            ? SyncMessages.Head(logs.Compare(head.Digest, head.SupportsCheckpoints))
            : new OperationTable(sql, Rig.Person).Answer(request);
    }
}
