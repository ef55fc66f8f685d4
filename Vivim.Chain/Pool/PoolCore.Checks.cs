using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Chain.Pool;

// What the waiting transactions mean for one more, and what the partition tells a sender of them.
public sealed partial class PoolCore
{
    /// <summary>When a block can include a transaction. Null if the transaction does not wait here.</summary>
    public PendingState? PendingOf(in Hash256 id)
    {
        if (!byId.TryGetValue(id, out var waiting)) return leaving.ContainsKey(id) ? new PendingState(tip.NextHeight) : null;
        return waiting.Queue.WhyParked(waiting.Transaction.Nonce, tip, Parameters) switch
        {
            RefusalReason.NonceGap => new PendingState(tip.NextHeight, RefusalReason.NonceGap, waiting.Queue.FreeNonce(0)),
            (RefusalReason.QuotaExceeded or RefusalReason.RegistrationsExceeded) and var reason =>
                new PendingState(tip.Terms.NextWindowHeight, reason),
            var reason => new PendingState(tip.NextHeight, reason),
        };
    }

    /// <summary>What the partition knows of a sender's nonces.</summary>
    public NonceFound FindNonce(in Did sender) =>
        senders.TryGetValue(sender, out var queue) ? new NonceFound(queue.FreeNonce(0), queue.Count, Height) : new NonceFound(0, 0, Height);

    /// <summary>What <see cref="Admit"/> would answer if there is room. It changes nothing.</summary>
    /// <param name="transaction">It has passed <see cref="InclusionRules.CheckAlone"/>.</param>
    /// <param name="account">The sender's, as the ledger has it.</param>
    public SubmitOutcome Simulate(Transaction transaction, AccountRecord account, string origin)
    {
        var outcome = new SubmitOutcome(transaction.Id, null, null) { Pending = PendingOf(transaction.Id) };
        if (outcome.Pending is not null) return outcome;
        var queue = senders.GetValueOrDefault(transaction.Sender);
        if (queue?.Account.Nonce > account.Nonce) account = queue.Account;
        if (Check(transaction, account, queue, origin) is { } refusal) return outcome with { Refusal = refusal };
        var free = queue?.FreeNonce(account.Nonce) ?? account.Nonce;
        var hasGap = transaction.Nonce > free;
        if (hasGap && queue?.Gapped >= PoolLimits.MaxGappedOfSender)
            return outcome with { Refusal = NoRoom(transaction, account, queue, isParked: true) };
        return outcome with { Pending = hasGap ? new(tip.NextHeight, RefusalReason.NonceGap, free) : new(tip.NextHeight) };
    }

    /// <summary>The rules know only the committed nonce.</summary>
    private Refusal WithFreeNonce(Refusal refusal, in Did sender) =>
        refusal.Metadata.NextNonce is { } next && senders.TryGetValue(sender, out var queue)
            ? refusal with { Metadata = refusal.Metadata with { NextFreeNonce = queue.FreeNonce(next) } }
            : refusal;

    private static ErrorMetadata NoncesOf(AccountRecord account, SenderQueue? queue) =>
        new() { NextNonce = account.Nonce, NextFreeNonce = queue?.FreeNonce(account.Nonce) ?? account.Nonce };

    private Refusal? Check(Transaction transaction, AccountRecord account, SenderQueue? queue, string origin)
    {
        var nonce = transaction.Nonce;
        if (CheckNonce(nonce, account, queue) is { } refusal) return refusal;
        if (leaving.ContainsKey(transaction.Id))
            return new Refusal(RefusalReason.PoolFull, "the pool is dropping this transaction to make room: send it again shortly");
        var quota = account.QuotaLeft(tip.NextSlot, Parameters.QuotaWindowHeights, Parameters.QuotaActions);
        // The transactions behind a gap must not use up the quota of the nonce that they wait for.
        var counted = queue is null ? 0 : queue.HasGapBefore(nonce) ? queue.Count : queue.Run;
        if (quota <= (uint)counted) return InclusionRules.QuotaExceeded(tip.Terms);
        var behind = queue?.RegistrationsBehind(nonce) ?? [];
        // Waiting work may be outbid yet, and must not keep an invited key out. Invitations are scarce by themselves.
        if (transaction.Action is PaidRegistrationAction { Work: null } && behind.Count == 0 && tip.RegistrationsLeft > 0) return null;
        return transaction.Action is RegisterIdentityAction || behind.Count > 0 ? CheckShare(origin, behind) : null;
    }

    /// <summary>
    /// Whether an address may have another registration. Those that wait behind it get their places of the window with it, and are the
    /// address's own from then on.
    /// </summary>
    private Refusal? CheckShare(string origin, IReadOnlyList<WaitingTransaction> behind)
    {
        // A partition gives out its part of what the chain has left.
        var free = ((tip.RegistrationsLeft + PoolPartitions.Count - 1L) / PoolPartitions.Count) - space.Registrations - behind.Count;
        if (free <= 0) return InclusionRules.RegistrationsExceeded(tip.Terms);
        if (origin.Length == 0 || !shares.HasHadItsShare(origin, free, behind.Count(waiting => waiting.Origin != origin))) return null;
        var share = $"this address has had its share of the registrations that the chain takes per {tip.Terms.WindowLength}";
        return tip.Terms.Postpone(RefusalReason.RegistrationsLimited, share, ErrorMetadata.None);
    }

    private Refusal? CheckNonce(ulong nonce, AccountRecord account, SenderQueue? queue)
    {
        var (next, limit) = (account.Nonce, Parameters.MaxNonceAhead);
        if (nonce >= next && nonce - next < limit && queue?.Contains(nonce) != true) return null;
        var nonces = NoncesOf(account, queue);
        if (nonce < next)
        {
            var used = $"nonce {nonce} is used, the next is {next}";
            return new Refusal(RefusalReason.NonceStale, used) { Metadata = nonces };
        }

        if (nonce - next >= limit)
        {
            var ahead = $"nonce {nonce} is {nonce - next} ahead of the committed {next}, less than {limit} is allowed: wait for commits";
            return new Refusal(RefusalReason.NonceTooFar, ahead) { Metadata = nonces with { Limit = limit, Unit = "nonces" } };
        }

        var conflict = $"another transaction with nonce {nonce} is waiting: use the next free nonce, {nonces.NextFreeNonce}";
        return new Refusal(RefusalReason.NonceConflict, conflict) { Metadata = nonces };
    }
}
