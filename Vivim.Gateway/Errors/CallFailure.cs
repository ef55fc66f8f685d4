using System.Data.Common;
using Akka.Actor;
using Akka.Streams;
using Microsoft.Data.Sqlite;
using Vivim.Chain.Queries;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Errors;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Errors;

/// <summary>What a caller is told of a fault of the node itself: what kind it is and what to do, nothing of the node's inside.</summary>
internal static class CallFailure
{
    private const int SqliteCorrupt = 11;
    private const int SqliteFull = 13;
    private const int SqliteNoDatabase = 26;

    private const int NoSpaceLeft = 28;
    private const string Elsewhere = "ask another node, and tell the operator of this one";

    /// <summary>The refusal that an exception stands for. A fault is logged; a caller who has gone is no fault.</summary>
    /// <param name="gone">Cancelled when the caller has gone.</param>
    public static CallRefusedException Explain(Exception exception, string method, ILogger log, CancellationToken gone)
    {
        if (RefusalOf(exception.GetBaseException()) is { } refusal) return refusal;
        if (gone.IsCancellationRequested) return ErrorReason.CallCancelled.Because("the caller has ended the call, or its time was over");
        var failure = Of(exception);
        log.LogError(exception, "{Method} has failed: {Reason}", method, failure.Reason.Name);
        return failure;
    }

    /// <summary>The refusal that a fault stands for.</summary>
    public static CallRefusedException Of(Exception exception) => (DataDamage.Of(exception) ?? exception.GetBaseException()) switch
    {
        DataDamagedException damage =>
            ErrorReason.DataDamaged.Because($"the node's {Path.GetFileName(damage.File)} is damaged: {damage.Part}: {Elsewhere}"),
        SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNoDatabase } =>
            ErrorReason.DataDamaged.Because($"a database of the node is damaged: {Elsewhere}"),
        SqliteException { SqliteErrorCode: SqliteFull } or IOException { HResult: NoSpaceLeft } =>
            ErrorReason.DiskFull.Because($"the disk of the node is full: {Elsewhere}"),
        DbException => ErrorReason.DatabaseUnavailable.Because(),
        // Npgsql wraps the error of its socket.
        _ when exception is DbException => ErrorReason.DatabaseUnavailable.Because(),
        OutOfMemoryException => ErrorReason.OutOfMemory.Because($"the node has no memory for this call: {ErrorReason.OutOfMemory.Remedy}"),
        OperationCanceledException or AbruptTerminationException => ErrorReason.NotReady.Because(),
        AskTimeoutException or TimeoutException => ErrorReason.NotAnswered.Because(),
        _ => ErrorReason.Internal.Because(),
    };

    /// <summary>The refusal that an exception stands for if the request has caused it. Null for a fault.</summary>
    private static CallRefusedException? RefusalOf(Exception exception) => exception switch
    {
        CallRefusedException refusal => refusal,
        EventsPrunedException { Oldest: var oldest } => ErrorReason.CursorTooOld.Because(
            $"events before height {oldest} are no longer kept here: "
            + $"start from {oldest}:0 and know that there is a gap, or ask a node that keeps all",
            new() { OldestHeight = oldest }),
        CursorInFutureException early => ErrorReason.CursorInFuture.Because(early.Message, new() { Height = early.Newest }),
        _ => null,
    };
}
