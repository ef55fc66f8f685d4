using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Claims;

/// <summary>A validator reports on claims. One that has changed since its check is skipped, and fails no other.</summary>
internal sealed class AttestDomainsRule : TokenRule<AttestDomainsAction>
{
    protected override ReceiptCode Execute(AttestDomainsAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var seenUntilMs = block.TimeMs + (long)block.AllParameters.Governance.AttestationMs;
        foreach (var (person, domain, isSeen) in action.Attestations)
        {
            if (DomainClaim.Read(state, person) is not { } before || DomainName.GetHash(before.Domain) != domain)
            {
                continue;
            }

            var claim = before.Attest(transaction.Sender.Key, isSeen ? seenUntilMs : 0, block.Authorities, block.TimeMs);
            Store(person, before, claim, transaction, block);
            if (claim.IsVerifiedAt(block.TimeMs)) TakeOver(person, claim.Domain, transaction, block);
        }

        return ReceiptCode.Ok;
    }

    /// <summary>A domain has one owner, so the verification of a new one ends that of the old one.</summary>
    private static void TakeOver(in Did person, string domain, Transaction transaction, BlockEffects block)
    {
        var owner = DomainClaim.FindOwner(block.State, domain, block.TimeMs);
        if (owner == person) return;
        if (owner is { } former && DomainClaim.Read(block.State, former) is { } ended)
        {
            Store(former, ended, ended with { VerifiedUntilMs = block.TimeMs, Attestations = [] }, transaction, block);
        }

        block.State.Set(ClaimKey.Owner(DomainName.GetHash(domain)), person.Identifier.ToArray());
    }

    private static void Store(
        in Did person, DomainClaim before, DomainClaim claim, Transaction transaction, BlockEffects block)
    {
        claim.Write(block.State, person);
        if (claim.VerifiedUntilMs == before.VerifiedUntilMs) return;
        var detail = new EventDetail(DomainName.GetParentHash(claim.Domain), (ulong)claim.VerifiedUntilMs, 0);
        block.Emit(LedgerEventType.DomainAttested, transaction.Sender, person, transaction.Id, detail);
    }
}
