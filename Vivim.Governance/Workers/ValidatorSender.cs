using Vivim.Chain.Queries;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Governance.Workers;

/// <summary>Sends actions in the name of this operator's validators. It keeps no state.</summary>
internal sealed class ValidatorSender(IChain chain, IValidatorKeys keys)
{
    private const uint ExpiryHeights = 100;

    public IReadOnlyList<PublicKey> Keys => keys.All;

    /// <summary>
    /// Submits an action that was decided on at a tip. It sends nothing if the chain has moved on, or while the
    /// validator has a pending transaction, which may be the same action from an incarnation that has died.
    /// </summary>
    /// <param name="action">A body with only its action set.</param>
    /// <returns>Whether the pool has it.</returns>
    /// <exception cref="CallRefusedException">The pool has refused it, or does not answer.</exception>
    public async Task<bool> TrySend(
        PublicKey validator, V1.TransactionBody action, ChainTip tip, CancellationToken cancellation)
    {
        var sender = Did.OfKey(validator);
        var nonces = await chain.Sending.Nonces(GovernanceWorker.TypeName, sender, cancellation);
        if (nonces.Height != tip.Height || nonces.NextFreeNonce != nonces.NextNonce) return false;

        var body = new V1.TransactionBody(action)
        {
            ChainId = tip.ChainId,
            Sender = sender.ToString(),
            Nonce = nonces.NextNonce,
            ExpiryHeight = tip.Height + Math.Min(ExpiryHeights, tip.System.Parameters.MaxExpiryAhead),
        };
        var outcomes = await chain.Submissions.Submit(
            GovernanceWorker.TypeName, [keys.Sign(validator, body)], trace: "", cancellation);
        var outcome = outcomes[0] ?? throw ErrorReason.OutcomeUnknown.Because();
        return outcome.Refusal is { } refusal ? throw chain.Submissions.Explain(refusal) : true;
    }
}
