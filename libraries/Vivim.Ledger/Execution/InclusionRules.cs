using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution;

/// <summary>
/// Decides which transactions a block at a given height may include. It uses only the parent's state and the block's earlier transactions,
/// and executes nothing. The block maker selects by these rules and every validator checks by them, so they cannot disagree. Signatures are
/// not checked here.
/// </summary>
/// <param name="parent">The state after the tip.</param>
public sealed class InclusionRules(IStateReader parent, ChainTip tip)
{
    private readonly SenderStates states = new(parent, tip);
    private readonly Dictionary<Did, Sender> senders = [];
    private BlockTerms terms = BlockTerms.After(tip);
    private uint registrationsLeft = RegistrationCount.Read(parent).LeftAt(tip.NextSlot, tip.System.Parameters);

    /// <param name="Reserved">The units that the sender's transactions in this block may take.</param>
    private sealed record Sender(ulong NextNonce, uint QuotaLeft, UInt128 Reserved = default);

    /// <summary>
    /// The checks that do not depend on other waiting transactions; the pool makes them too.
    /// </summary>
    /// <param name="terms">Of the lowest height that could include the transaction.</param>
    public static Refusal? CheckAlone(Transaction transaction, SenderState sender, string chainId, BlockTerms terms)
    {
        var (nextHeight, rules, _, _) = terms;
        if (transaction.ChainId != chainId) return Refusal.WrongChain(transaction.ChainId, chainId);
        if (CheckLimits(transaction, terms) is { } excess) return excess;
        if (transaction.Fee != 0 && terms.Governance is null)
            return new Refusal(RefusalReason.FeeNotZero, "a chain without tokens takes no fee: set it to 0");
        if (terms.GetLastHeight(transaction) < nextHeight)
        {
            var end = transaction.ExpirySlot == 0
                ? $"at height {transaction.ExpiryHeight}, the next block is {nextHeight}"
                : $"with slot {transaction.ExpirySlot}, the next block is in slot {terms.Slot}";
            var late = $"it expired {end}: sign again with a later expiry";
            return new Refusal(RefusalReason.Expired, late) { Metadata = new() { Height = nextHeight - 1 } };
        }

        if (rules.RuleOf(transaction.Action) is not { } rule)
            return new Refusal(
                RefusalReason.UnknownAction,
                $"height {nextHeight} has rules-version {rules.Version}, which lacks this action; {rules.ActivationHint}");
        return rule.Check(transaction, sender, terms) ?? sender.CheckSigner(transaction) ?? sender.CheckBalance(transaction);
    }

    /// <summary>Refuses a transaction that is larger, pays less or expires later than the parameters allow.</summary>
    public static Refusal? CheckLimits(Transaction transaction, BlockTerms terms)
    {
        var (nextHeight, _, parameters, _) = terms;
        var (bytes, latest) = (transaction.Envelope.Body.Length, nextHeight + parameters.MaxExpiryAhead);
        if (bytes > parameters.MaxTransactionBytes) return Refusal.TooLarge(bytes, parameters.MaxTransactionBytes);
        if (CheckFee(transaction, terms) is { } tooLow) return tooLow;
        if (transaction.ExpirySlot > 0 && !terms.IsOnDemand)
            return new Refusal(RefusalReason.Malformed, "expiry_slot needs a chain with blocks on demand: set it to 0");
        var latestSlot = terms.Slot + parameters.MaxExpiryAhead;
        if (transaction.ExpiryHeight <= latest && transaction.ExpirySlot <= latestSlot) return null;
        var end = transaction.ExpiryHeight > latest
            ? $"at height {transaction.ExpiryHeight}, at most {latest}"
            : $"with slot {transaction.ExpirySlot}, at most {latestSlot}";
        return new Refusal(RefusalReason.ExpiryTooFar, $"it expires {end} is allowed")
        {
            Metadata = ErrorMetadata.OfLimit(parameters.MaxExpiryAhead, "heights") with { Height = nextHeight - 1 },
        };
    }

    /// <summary>Takes the next transaction of the block, or says why it cannot be there; then nothing has changed.</summary>
    public Refusal? TryInclude(Transaction transaction)
    {
        var (_, _, parameters, work) = terms;
        var state = states.Of(transaction);
        var sender = senders.GetValueOrDefault(transaction.Sender)
            ?? new Sender(state.Account.Nonce, state.Account.QuotaLeft(terms.Slot, parameters.QuotaWindowHeights, parameters.QuotaActions));
        if (CheckAlone(transaction, state, tip.ChainId, terms) is { } refusal) return refusal;
        if (transaction.Nonce < sender.NextNonce)
            return new Refusal(RefusalReason.NonceStale, $"nonce {transaction.Nonce} is used, the next is {sender.NextNonce}");
        if (transaction.Nonce > sender.NextNonce)
            return new Refusal(RefusalReason.NonceGap, $"nonce {transaction.Nonce} does not follow: the next is {sender.NextNonce}");
        if (sender.QuotaLeft == 0) return QuotaExceeded(terms);
        if (state.CheckBalance(transaction, sender.Reserved) is { } unpaid) return unpaid;
        var reserved = sender.Reserved + transaction.Cost;
        if (transaction.Action is RegisterIdentityAction)
        {
            if (registrationsLeft == 0) return RegistrationsExceeded(terms);
            registrationsLeft--;
            terms = terms with { Work = work.After(transaction) };
            // A registration moves the key's whole balance.
            reserved = TokenAmount.MaxSupply;
        }

        senders[transaction.Sender] = new Sender(sender.NextNonce + 1, sender.QuotaLeft - 1, reserved);
        return null;
    }

    /// <summary>The refusal of a sender without quota.</summary>
    public static Refusal QuotaExceeded(BlockTerms terms) => terms.Postpone(
        RefusalReason.QuotaExceeded,
        $"{terms.Parameters.QuotaActions} actions per {terms.WindowLength} are used up",
        ErrorMetadata.OfLimit(terms.Parameters.QuotaActions, "actions"));

    /// <summary>The refusal of a registration too many.</summary>
    public static Refusal RegistrationsExceeded(BlockTerms terms) => terms.Postpone(
        RefusalReason.RegistrationsExceeded,
        $"the chain takes {terms.Parameters.MaxRegistrations} registrations per {terms.WindowLength}",
        ErrorMetadata.OfLimit(terms.Parameters.MaxRegistrations, "registrations"));

    /// <summary>Only what moves tokens has a minimum, so that people without tokens can post, and validators can vote.</summary>
    private static Refusal? CheckFee(Transaction transaction, BlockTerms terms)
    {
        var minFee = terms.Governance?.MinFee ?? 0;
        if (transaction.Fee >= minFee || transaction.Action.Outlay == 0) return null;
        var message = $"a transfer, a proposal or a delegation needs a fee of {TokenAmount.Format(minFee)}";
        return new Refusal(RefusalReason.FeeTooLow, message)
        {
            Metadata = ErrorMetadata.OfLimit((long)minFee, "units"),
        };
    }
}
