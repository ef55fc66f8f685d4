using Vivim.Ledger.Execution.Actions;
using Vivim.Protocol.Identities;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Claims;

/// <summary>
/// A person claims a domain. A claim reserves nothing, so nobody can block a domain by claiming it first.
/// </summary>
internal sealed class ClaimDomainRule : ActionRule<ClaimDomainAction>
{
    /// <summary>How long an attestation counts is a parameter that only a chain with tokens has.</summary>
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) =>
        terms.Governance is null
            ? new Refusal(RefusalReason.TokensMissing, terms.Rules.ExplainMissingTokens())
            : base.Check(transaction, sender, terms);

    protected override ReceiptCode Execute(ClaimDomainAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var person = transaction.Sender;
        var before = DomainClaim.Read(state, person);
        if (before is not null && before.Domain != action.Domain)
        {
            var owner = ClaimKey.Owner(DomainName.GetHash(before.Domain));
            if (state.Get(owner).AsSpan().SequenceEqual(person.Identifier.Bytes)) state.Set(owner, null);
        }

        if (action.Domain.Length == 0)
        {
            if (before is null) return ReceiptCode.DomainUnknown;
            state.Set(ClaimKey.Domain(person), null);
            block.Emit(LedgerEventType.DomainClaimed, person, person, transaction.Id);
            return ReceiptCode.Ok;
        }

        var claim = before?.Domain == action.Domain
            ? before with { ClaimedMs = block.TimeMs }
            : new DomainClaim(action.Domain, block.TimeMs, VerifiedUntilMs: 0, []);
        claim.Write(state, person);
        var detail = new EventDetail(DomainName.GetHash(claim.Domain), (ulong)claim.VerifiedUntilMs, 0);
        block.Emit(LedgerEventType.DomainClaimed, person, person, transaction.Id, detail);
        return ReceiptCode.Ok;
    }
}
