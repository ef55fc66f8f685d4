using Akka.Actor;
using Google.Protobuf;
using Vivim.Actors.Serialization;
using Vivim.Actors.Telemetry;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Consensus;
using Vivim.Chain.Pool;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Chain.Forms.V1;

namespace Vivim.Chain;

/// <summary>
/// Serializes every chain message that leaves a node or enters a journal. A manifest is permanent, so a changed message gets a new
/// manifest.
/// </summary>
public sealed class ChainSerializer(ExtendedActorSystem system) : ManifestSerializer(system, SerializerId.Chain, Forms)
{
    /// <summary>The serialized forms of all chain messages.</summary>
    public static readonly IReadOnlyList<MessageForm> Forms =
    [
        Form<SubmitTransactions, V1.Envelopes>(
            "submit/3",
            V1.Envelopes.Parser,
            Write,
            m => new SubmitTransactions(m.Partition, Read(m), m.Height)
            {
                Id = m.RequestId.IsEmpty ? Guid.NewGuid() : new Guid(m.RequestId.Span),
                TraceParent = TransactionTrace.Checked(m.TraceParent),
                Origin = m.Origin,
                Calls = [.. m.Calls.Select(call => new SubmitCall(call.Origin, TransactionTrace.Checked(call.TraceParent)))],
            }),
        Form<TransactionsAdmitted, V1.Envelopes>(
            "admitted/1",
            V1.Envelopes.Parser,
            m => Write(0, m.Transactions, m.NextHeight),
            m => new TransactionsAdmitted(Read(m), m.Height)),
        Form<Reaped, V1.Envelopes>("reaped/1", V1.Envelopes.Parser, Write, m => new Reaped(Read(m)) { Traced = ReadTraced(m) }),
        Form<SubmitOutcomes, V1.SubmitOutcomes>("outcomes/1", V1.SubmitOutcomes.Parser, Write, Read),
        Form<Reap, V1.Reap>(
            "reap/1",
            V1.Reap.Parser,
            Write,
            m => new Reap(m.Partition, m.MaxTransactions, m.MaxBytes)
            {
                Head = m.Head.IsEmpty ? null : Hash(m.Head),
                Shares = Math.Max(1, m.Shares),
            }),
        Form<FindTransactions, V1.FindTransactions>(
            "find/2", V1.FindTransactions.Parser, Write, m => new FindTransactions(m.Partition, [.. m.TransactionIds.Select(Hash)])),
        Form<ReadTransactions, V1.FindTransactions>(
            "read/1",
            V1.FindTransactions.Parser,
            m => Write(new FindTransactions(m.Partition, m.TransactionIds)),
            m => new ReadTransactions(m.Partition, [.. m.TransactionIds.Select(Hash)])),
        Form<TransactionsFound, V1.TransactionsFound>(
            "found/3", V1.TransactionsFound.Parser, Write, m => new TransactionsFound([.. m.States.Select(Read)])),
        Form<CountPending, V1.PartitionNumber>(
            "count/1",
            V1.PartitionNumber.Parser,
            m => new V1.PartitionNumber { Partition = m.Partition },
            m => new CountPending(m.Partition)),
        Form<PendingCount, V1.Count>("pending/1", V1.Count.Parser, m => new V1.Count { Count_ = m.Count }, m => new PendingCount(m.Count_)),
        Form<WakePartition, V1.PartitionNumber>(
            "wake-partition/1",
            V1.PartitionNumber.Parser,
            m => new V1.PartitionNumber { Partition = m.Partition },
            m => new WakePartition(m.Partition)),
        Form<WorkAvailable, V1.Empty>("work/1", V1.Empty.Parser, _ => new V1.Empty(), _ => WorkAvailable.Instance),
        Form<BuildBlock, V1.BuildBlock>("build/2", V1.BuildBlock.Parser, Write, Read),
        Form<BlockBuilt, V1.BlockBytes>(
            "built/1",
            V1.BlockBytes.Parser,
            m => new V1.BlockBytes { Block = Bytes(m.Block) },
            m => new BlockBuilt(Block.FromBytes(m.Block.Span))),
        Form<BlockStored, V1.BlockBytes>(
            "stored/1",
            V1.BlockBytes.Parser,
            m => new V1.BlockBytes { Block = Bytes(m.Block) },
            m => new BlockStored(Block.FromBytes(m.Block.Span))),
        Form<KeepBlock, V1.KeepBlock>(
            "keep-block/1",
            V1.KeepBlock.Parser,
            m => new V1.KeepBlock { Validator = Bytes(m.Validator), Block = Bytes(m.Block) },
            m => new KeepBlock(Key(m.Validator), Block.FromBytes(m.Block.Span))),
        Form<BlockKept, V1.BlockId>(
            "kept/1", V1.BlockId.Parser, m => new V1.BlockId { Id = Bytes(m.BlockId) }, m => new BlockKept(Hash(m.Id))),
        Form<FindBlocks, V1.FindBlocks>(
            "find-blocks/1",
            V1.FindBlocks.Parser,
            m => new V1.FindBlocks { Validator = Bytes(m.Validator), Height = m.Height },
            m => new FindBlocks(Key(m.Validator), m.Height)),
        Form<BlocksFound, V1.Blocks>(
            "found-blocks/1", V1.Blocks.Parser, Write, m => new BlocksFound([.. m.Blocks_.Select(block => Block.FromBytes(block.Span))])),
        Form<WakeValidator, V1.ValidatorKey>(
            "wake-validator/1",
            V1.ValidatorKey.Parser,
            m => new V1.ValidatorKey { Validator = Bytes(m.Validator) },
            m => new WakeValidator(Key(m.Validator))),
        Form<DeliverMessage, V1.DeliverMessage>(
            "deliver/1",
            V1.DeliverMessage.Parser,
            Write,
            m => new DeliverMessage(Key(m.Validator), Key(m.From), ConsensusMessage.FromBytes(m.Message.Span))),
        Form<ReportSigners, V1.ReportSigners>(
            "report-signers/1",
            V1.ReportSigners.Parser,
            m => new V1.ReportSigners { Validator = Bytes(m.Validator), Query = ByteString.CopyFrom(m.Query.ToBytes()) },
            m => new ReportSigners(Key(m.Validator), SignerQuery.FromBytes(m.Query.Span))),
        Form<SignersReported, V1.SignersReported>(
            "signers-reported/1",
            V1.SignersReported.Parser,
            m => new V1.SignersReported { Report = ByteString.CopyFrom(m.Report?.ToBytes() ?? []) },
            m => new SignersReported(m.Report.IsEmpty ? null : SignerReport.FromBytes(m.Report.Span))),
        Form<HeightDecided, V1.HeightDecided>(
            "decided/1",
            V1.HeightDecided.Parser,
            m => new V1.HeightDecided { Height = m.Height, Round = m.Round, BlockId = Bytes(m.BlockId) },
            m => new HeightDecided(m.Height, m.Round, Hash(m.BlockId))),
        Form<PartitionStarted, V1.Empty>("partition-started/1", V1.Empty.Parser, _ => new V1.Empty(), _ => PartitionStarted.Instance),
        .. PoolSenderForms.All,
    ];

    internal static MessageForm Form<T, TProto>(string manifest, MessageParser<TProto> parser, Func<T, TProto> write, Func<TProto, T> read)
        where T : notnull
        where TProto : IMessage<TProto> =>
        MessageForm.Of<T>(manifest, message => write(message).ToByteArray(), bytes => read(parser.ParseFrom(bytes)));

    internal static ByteString Bytes(in Hash256 hash) => ByteString.CopyFrom(hash.Bytes);

    private static ByteString Bytes(in PublicKey key) => ByteString.CopyFrom(key.Bytes);

    internal static Hash256 Hash(ByteString bytes) => new(bytes.Span);

    private static PublicKey Key(ByteString bytes) => new(bytes.Span);

    private static V1.Envelopes Write(int partition, IReadOnlyList<TransactionEnvelope> envelopes, ulong height = 0)
    {
        var message = new V1.Envelopes { Partition = partition, Height = height };
        message.Envelopes_.AddRange(envelopes.Select(Bytes));
        return message;
    }

    private static ByteString Bytes(TransactionEnvelope envelope)
    {
        var writer = new CanonicalWriter(envelope.Size);
        envelope.Encode(writer);
        return ByteString.CopyFrom(writer.Written);
    }

    private static V1.Envelopes Write(SubmitTransactions submission)
    {
        var message = Write(submission.Partition, submission.Transactions, submission.Height);
        message.RequestId = ByteString.CopyFrom(submission.Id.ToByteArray());
        message.TraceParent = submission.TraceParent;
        message.Origin = submission.Origin;
        message.Calls.AddRange(submission.Calls.Select(call => new V1.SubmitCall { Origin = call.Origin, TraceParent = call.TraceParent }));
        return message;
    }

    private static V1.Reap Write(Reap reap) => new()
    {
        Partition = reap.Partition,
        MaxTransactions = reap.MaxTransactions,
        MaxBytes = reap.MaxBytes,
        Head = reap.Head is { } head ? Bytes(head) : ByteString.Empty,
        Shares = reap.Shares,
    };

    private static V1.Envelopes Write(Reaped reaped)
    {
        var message = Write(0, reaped.Transactions);
        message.Traced.AddRange(reaped.Traced.Select(one =>
            new V1.TracedTransaction { TransactionId = Bytes(one.TransactionId), TraceParent = one.TraceParent }));
        return message;
    }

    private static TracedTransaction[] ReadTraced(V1.Envelopes message) =>
        [.. message.Traced.Take(Reaped.MaxTraces)
            .Select(one => new TracedTransaction(Hash(one.TransactionId), TransactionTrace.Checked(one.TraceParent)))];

    private static TransactionEnvelope[] Read(V1.Envelopes message) => [.. message.Envelopes_.Select(ReadEnvelope)];

    private static TransactionEnvelope ReadEnvelope(ByteString bytes)
    {
        var reader = new CanonicalReader(bytes.Span);
        var envelope = TransactionEnvelope.Decode(ref reader);
        reader.End();
        return envelope;
    }

    private static ByteString Bytes(Block block) => UnsafeByteOperations.UnsafeWrap(block.ToBytes());

    private static V1.FindTransactions Write(FindTransactions find)
    {
        var message = new V1.FindTransactions { Partition = find.Partition };
        message.TransactionIds.AddRange(find.TransactionIds.Select(id => Bytes(id)));
        return message;
    }

    private static V1.TransactionsFound Write(TransactionsFound found)
    {
        var message = new V1.TransactionsFound();
        message.States.AddRange(found.States.Select(state => new V1.PoolTransactionState
        {
            State = (int)state.State,
            Height = state.Height,
            Dropped = Write(state.Dropped),
            Pending = Write(state.Pending),
        }));
        return message;
    }

    private static PoolTransactionState Read(V1.PoolTransactionState message) =>
        new((PoolState)message.State, message.Height) { Dropped = Read(message.Dropped), Pending = Read(message.Pending) };

    private static V1.Blocks Write(BlocksFound found)
    {
        var message = new V1.Blocks();
        message.Blocks_.AddRange(found.Blocks.Select(Bytes));
        return message;
    }

    private static V1.DeliverMessage Write(DeliverMessage delivery) =>
        new()
        {
            Validator = Bytes(delivery.Validator),
            From = Bytes(delivery.From),
            Message = UnsafeByteOperations.UnsafeWrap(delivery.Message.ToBytes()),
        };

    private static V1.BuildBlock Write(BuildBlock build)
    {
        var message = new V1.BuildBlock
        {
            Validator = Bytes(build.Validator),
            Height = build.Height,
            Round = build.Round,
            TimeMs = build.TimeMs,
            ParentCertificate = ByteString.CopyFrom(build.ParentCertificate?.ToBytes() ?? []),
        };
        foreach (var evidence in build.Evidence)
        {
            var writer = new CanonicalWriter();
            evidence.Encode(writer);
            message.Evidence.Add(ByteString.CopyFrom(writer.Written));
        }

        return message;
    }

    private static BuildBlock Read(V1.BuildBlock message) =>
        new(Key(message.Validator), message.Height, message.Round, message.TimeMs, [.. message.Evidence.Select(ReadEvidence)])
        {
            ParentCertificate = message.ParentCertificate.IsEmpty
                ? null
                : CommitCertificate.FromBytes(message.ParentCertificate.Span),
        };

    private static Evidence ReadEvidence(ByteString bytes)
    {
        var reader = new CanonicalReader(bytes.Span);
        var evidence = Evidence.Decode(ref reader);
        reader.End();
        return evidence;
    }

    private static V1.SubmitOutcomes Write(SubmitOutcomes outcomes) => new() { Outcomes = { outcomes.Outcomes.Select(Write) } };

    internal static V1.SubmitOutcome Write(SubmitOutcome outcome) => new()
    {
        TransactionId = Bytes(outcome.TransactionId),
        Receipt = outcome.Receipt is { } receipt ? ByteString.CopyFrom(StoredReceipts.Encode([receipt])) : ByteString.Empty,
        Refusal = Write(outcome.Refusal),
        Pending = Write(outcome.Pending),
        Ahead = outcome.Ahead,
    };

    private static SubmitOutcomes Read(V1.SubmitOutcomes message) => new([.. message.Outcomes.Select(Read)]);

    internal static SubmitOutcome Read(V1.SubmitOutcome item) =>
        new(Hash(item.TransactionId), ReadReceipt(item.Receipt), Read(item.Refusal)) { Pending = Read(item.Pending), Ahead = item.Ahead };

    private static V1.Refusal? Write(Refusal? refusal) => refusal is null
        ? null
        : new V1.Refusal { Reason = (int)refusal.Reason, Message = refusal.Message, Metadata = { refusal.Metadata.ToMap() } };

    private static Refusal? Read(V1.Refusal? refusal) => refusal is null
        ? null
        : new Refusal((RefusalReason)refusal.Reason, refusal.Message) { Metadata = ErrorMetadata.FromMap(refusal.Metadata) };

    private static V1.PendingState? Write(PendingState? pending)
    {
        if (pending is null) return null;
        var message = new V1.PendingState { EarliestHeight = pending.EarliestHeight, MissingNonce = pending.MissingNonce };
        if (pending.ParkedFor is { } reason) message.ParkedFor = (int)reason;
        return message;
    }

    private static PendingState? Read(V1.PendingState? pending) => pending is null
        ? null
        : new PendingState(pending.EarliestHeight, pending.HasParkedFor ? (RefusalReason)pending.ParkedFor : null, pending.MissingNonce);

    private static Receipt? ReadReceipt(ByteString bytes)
    {
        if (bytes.IsEmpty) return null;
        var reader = new CanonicalReader(bytes.Span);
        return Receipt.Decode(ref reader);
    }
}
