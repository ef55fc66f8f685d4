using System.Data.Common;
using Akka.Actor;
using Akka.Streams;
using Grpc.Core;
using Microsoft.Data.Sqlite;
using Vivim.Ledger.Storage;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Rpc;

/// <summary>What a caller is told of a fault of the node itself: what kind it is and what to do, nothing of the node's inside.</summary>
/// <param name="Reason">As docs/spec/errors.md lists it.</param>
internal sealed record CallFailure(StatusCode Code, string Reason, string Message)
{
    private const int SqliteCorrupt = 11;
    private const int SqliteFull = 13;
    private const int SqliteNoDatabase = 26;

    private static readonly CallFailure Damaged = new(
        StatusCode.DataLoss, "DATA_DAMAGED", "a database of the node is damaged: ask another node, and tell the operator of this one");

    private static readonly CallFailure NoSpace =
        new(StatusCode.ResourceExhausted, "DISK_FULL", "the disk of the node is full: ask another node, and tell the operator of this one");

    private static readonly CallFailure NoDatabase =
        new(StatusCode.Unavailable, "DATABASE_UNAVAILABLE", "the node cannot use its database: try again shortly, or ask another node");

    private static readonly CallFailure NoMemory = new(
        StatusCode.ResourceExhausted,
        "OUT_OF_MEMORY",
        "the node has no memory for this call: ask for less, try again shortly, or ask another node");

    private static readonly CallFailure Stopping = new(StatusCode.Unavailable, "NOT_READY", RpcErrors.NotReadyMessage);

    private static readonly CallFailure Silent =
        new(StatusCode.Unavailable, "NOT_ANSWERED", "a part of the node did not answer in time: try again shortly");

    private static readonly CallFailure Unforeseen =
        new(StatusCode.Internal, "INTERNAL", "the node has failed at this call: its log says why, under the id of the call");

    /// <summary>The failure that an exception stands for.</summary>
    public static CallFailure Of(Exception exception) => DataDamage.Of(exception) is { } damage ? Of(damage) : exception.GetBaseException() switch
    {
        SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNoDatabase } => Damaged,
        SqliteException { SqliteErrorCode: SqliteFull } => NoSpace,
        DbException => NoDatabase,
        OutOfMemoryException => NoMemory,
        OperationCanceledException or AbruptTerminationException => Stopping,
        AskTimeoutException or TimeoutException => Silent,
        _ => Unforeseen,
    };

    private static CallFailure Of(DataDamagedException damage) => Damaged with
    {
        Message = $"the node's {Path.GetFileName(damage.File)} is damaged: {damage.Part}: ask another node, and tell the operator of this one",
    };
}
