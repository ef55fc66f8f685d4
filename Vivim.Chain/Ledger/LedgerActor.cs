using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Health;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Ledger;

/// <summary>
/// The node's single ledger, which runs on its own thread. It executes decided blocks, judges proposed blocks and answers reads. A failed
/// write leaves memory and disk inconsistent, so the node then stops.
/// </summary>
public sealed class LedgerActor : ReceiveActor
{
    /// <summary>The dispatcher that gives the ledger its own thread.</summary>
    public const string Dispatcher = "vivim-dispatchers.ledger";

    /// <summary>How often old blocks are dropped, in slots, where the node does not keep all.</summary>
    private const ulong RetentionIntervalSlots = 100;

    /// <summary>Fewer signatures are not worth another thread.</summary>
    private const int MinPreverified = 32;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly NodeLedger ledger;
    private readonly VerifiedSignatures verified;
    private readonly BlockPreverifier preverifier;
    private readonly ulong keepBlocks;
    private readonly ulong snapshotEvery;
    private readonly BlockCapacity? capacity;

    /// <summary>How long the valid blocks of the height under way took to validate, by their ids.</summary>
    private readonly Dictionary<Hash256, TimeSpan> validationTimes = [];

    private Task<LedgerState.Flush>? flushing;

    /// <summary>The slot that the tip has closed, or null. And the same for the flush under way.</summary>
    private ulong? closedSlot, flushingSlot;

    /// <summary>The transactions since the last line in the log.</summary>
    private long unloggedTransactions;

    /// <param name="keepBlocks">Slots to keep; 0 keeps all.</param>
    /// <param name="snapshotEvery">
    /// The state is also flushed at the end of every multiple of this slot, so that a snapshot can be taken there. 0 disables these flushes.
    /// </param>
    /// <param name="capacity">Is told how long each block took.</param>
    public LedgerActor(
        NodeLedger ledger, VerifiedSignatures verified, ulong keepBlocks, ulong snapshotEvery = 0, BlockCapacity? capacity = null)
    {
        this.capacity = capacity;
        this.ledger = ledger;
        this.verified = verified;
        this.keepBlocks = keepBlocks;
        this.snapshotEvery = snapshotEvery;
        Receive<ReadLedger>(Answer);
        preverifier = new BlockPreverifier(verified, ledger.Tip.ChainId);
        Receive<JudgeBlock>(Preverify);
        Receive<Preverified>(message => Judge(message.Block));
        Receive<CommitBlock>(Commit);
        Receive<FlushState>(_ =>
        {
            if (flushing is null) StartFlush();
        });
        Receive<FlushEnded>(_ =>
        {
            if (flushing is { IsCompleted: true }) FinishFlush();
        });
        Receive<InstallSnapshot>(Install);
    }

    private sealed record FlushEnded : INoSerializationVerificationNeeded;

    private sealed record Preverified(Block Block) : INoSerializationVerificationNeeded;

    private void Preverify(JudgeBlock message)
    {
        var block = message.Block;
        var parameters = ledger.Tip.System.Parameters;
        // Any other block is refused without a look at its signatures.
        var isPlausible = block.Header.Height == ledger.Tip.Height + 1
            && block.Transactions.Count <= parameters.MaxBlockTransactions
            && block.Transactions.Sum(envelope => (long)envelope.Size) <= parameters.MaxBlockBytes;
        if (!isPlausible || block.Transactions.Count < MinPreverified) Judge(block);
        else preverifier.Verify(block).PipeTo(Self, Sender, () => new Preverified(block), _ => new Preverified(block));
    }

    private void Judge(Block block)
    {
        if (!HasNextRules()) return;
        var begun = Stopwatch.GetTimestamp();
        var problem = ledger.Judge(block, IsSigned);
        if (problem is null) validationTimes.TryAdd(block.Id, Stopwatch.GetElapsedTime(begun));
        Sender.Tell(new BlockJudged(problem));
    }

    private void Answer(ReadLedger message)
    {
        try
        {
            Sender.Tell(message.Read(ledger));
        }
        catch (Exception e)
        {
            // The reader's mistake or a pruned height, not the ledger's state: it goes back to who asked.
            Sender.Tell(new Status.Failure(e));
        }
    }

    private void Commit(CommitBlock message)
    {
        // Every validator of the node decides a height, and it may come from a peer as well.
        if (message.Block.Header.Height <= ledger.Tip.Height || !HasNextRules()) return;

        IReadOnlyList<Receipt> receipts;
        IReadOnlyList<LedgerEvent> events;
        var begun = Stopwatch.GetTimestamp();
        var slot = ledger.Tip.NextSlot;
        try
        {
            (_, receipts, events) = ledger.Commit(message.Block, message.Finality, IsSigned);
        }
        catch (Exception e)
        {
            Fail($"block {message.Block.Header.Height} cannot be committed: {Cause(e)}");
            throw;
        }

        capacity?.Observe(receipts.Count, validationTimes.GetValueOrDefault(message.Block.Id) + Stopwatch.GetElapsedTime(begun));
        validationTimes.Clear();
        if (!HasNextRules()) return;
        var nonces = NextNonces(message.Block, receipts);
        var committed = new BlockCommitted(
            ledger.Tip, ledger.HasUncertifiedState, receipts, nonces, ledger.RegistrationsLeft, message.Block.Evidence)
        {
            Revokers = events.Where(happened => happened.RevokesKey).Select(happened => happened.Actor).ToHashSet(),
            Skipped = BlockCommitted.ListSkipped(message.Block, receipts),
        };
        Sender.Tell(committed);
        Context.System.EventStream.Publish(committed);
        closedSlot = ledger.Tip.NextSlot > slot ? slot : null;
        LogCommit(receipts.Count);
        if (keepBlocks > 0 && closedSlot % RetentionIntervalSlots == 0) ledger.KeepSlots(keepBlocks);
        if (ledger.FlushIsDue || (snapshotEvery > 0 && closedSlot % snapshotEvery == 0)) StartFlush();
    }

    /// <summary>Logs one line for each slot, with all its transactions. An idle mined chain makes a block every second, which is no news.</summary>
    private void LogCommit(int transactions)
    {
        const string text = "committed height {Height}: {Transactions} transactions, state root {StateRoot}";
        unloggedTransactions += transactions;
        if (closedSlot is null || (ledger.Tip.Mined is not null && transactions == 0))
        {
            log.Debug(text, ledger.Tip.Height, transactions, ledger.Tip.StateRoot);
            return;
        }

        log.Info(text, ledger.Tip.Height, unloggedTransactions, ledger.Tip.StateRoot);
        unloggedTransactions = 0;
    }

    /// <summary>Remembers the signature too: after a failed round, the next proposal brings the same transactions.</summary>
    private bool IsSigned(TransactionEnvelope envelope) => verified.Verify(envelope, ledger.Tip.ChainId);

    private void Install(InstallSnapshot message)
    {
        var isFlushing = flushing is not null;
        if (isFlushing || message.Manifest.Height <= ledger.Tip.Height)
        {
            Sender.Tell(new SnapshotInstalled(
                isFlushing ? "the state database is being written" : $"the chain has come to height {ledger.Tip.Height} by itself"));
            return;
        }

        try
        {
            ledger.Install(message.Manifest, message.Rows);
        }
        catch (Exception e)
        {
            Fail(
                $"the snapshot of height {message.Manifest.Height} cannot be installed: "
                + $"{Cause(e)}: start the node again, it begins with an empty chain");
            throw;
        }

        if (!HasNextRules()) return;
        closedSlot = null;
        var block = Block.FromBytes(message.Manifest.Base.Block);
        var receipts = StoredReceipts.Decode(message.Manifest.Base.Receipts);
        Context.System.EventStream.Publish(new BlockCommitted(
            ledger.Tip, ledger.HasUncertifiedState, receipts, NextNonces(block, receipts), ledger.RegistrationsLeft, block.Evidence));
        log.Info(
            "installed the state of height {0} from a snapshot: {1} keys, state root {2}",
            ledger.Tip.Height,
            ledger.KeyCount,
            ledger.Tip.StateRoot);
        Sender.Tell(new SnapshotInstalled(null));
    }

    /// <summary>
    /// Ends the node where it lacks the rules of the next height. No validator hears of that height, so none signs in it.
    /// </summary>
    private bool HasNextRules()
    {
        try
        {
            ledger.RequireRules();
            return true;
        }
        catch (RulesVersionUnknownException e)
        {
            Fail(e.Message);
            return false;
        }
    }

    /// <summary>Waits for the flush under way, if there is one.</summary>
    private void FinishFlush()
    {
        if (flushing is null) return;
        LedgerState.Flush flush;
        try
        {
            flush = flushing.GetAwaiter().GetResult();
        }
        catch (Exception e)
        {
            Fail($"the state database cannot be written: {Cause(e)}");
            return;
        }

        flushing = null;
        ledger.CompleteFlush(flush);
        Context.System.EventStream.Publish(new StateFlushed(flush.Height) { ClosedSlot = flushingSlot });
    }

    /// <summary>Waits for the previous flush, so that a slow disk holds up the blocks instead of filling the memory.</summary>
    private void StartFlush()
    {
        FinishFlush();
        if (ledger.BeginFlush() is not { } flush) return;
        flushingSlot = closedSlot;
        flushing = Task.Factory.StartNew(
            () =>
            {
                ledger.WriteFlush(flush);
                return flush;
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        flushing.PipeTo(Self, success: _ => new FlushEnded(), failure: _ => new FlushEnded());
    }

    /// <summary>SQLite's own error does not name the file that is damaged.</summary>
    private static string Cause(Exception e) => (DataDamage.Of(e) ?? e.GetBaseException()).Message;

    private static void Fail(string reason) => Context.System.EventStream.Publish(new NodeFault(reason));

    private static Dictionary<Did, ulong> NextNonces(Block block, IReadOnlyList<Receipt> receipts)
    {
        IEnumerable<TransactionEnvelope> executed = block.Transactions;
        if (receipts.Count < block.Transactions.Count)
        {
            // A mined block may have transactions that were skipped, and those use no nonce.
            executed = executed.IntersectBy(
                receipts.Select(one => one.TransactionId), envelope => envelope.IdOn(block.Header.ChainId));
        }

        var next = new Dictionary<Did, ulong>();
        foreach (var envelope in executed)
        {
            if (Transaction.TryDecode(envelope, out var transaction, out _)) next[transaction.Sender] = transaction.Nonce + 1;
        }

        return next;
    }
}
