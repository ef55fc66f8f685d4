using Akka.Actor;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Queries;

/// <summary>Sends actions in the name of this operator's validators. It keeps no state.</summary>
/// <param name="caller">Whose turns its calls take.</param>
public sealed class ValidatorSender(string caller, IChain chain, IValidatorKeys keys)
{
    private const uint ExpirySlots = 100;

    /// <summary>
    /// Others may use the validator's key too, and the chain may move on while a transaction travels.
    /// </summary>
    private static readonly ErrorReason[] Races =
    [
        ErrorReason.NonceConflict, ErrorReason.NonceStale, ErrorReason.Expired,
        ErrorReason.NotAnAuthority, ErrorReason.SenderUnknown,
    ];

    /// <inheritdoc cref="IValidatorKeys.All"/>
    public IReadOnlyList<PublicKey> Keys => keys.All;

    /// <summary>Whether reading the chain again, and sending again, is likely to succeed.</summary>
    public static bool IsTransient(Exception failure) => failure is AskTimeoutException
        || (failure is CallRefusedException { Reason: var reason } && (reason.IsTemporary || Races.Contains(reason)));

    /// <summary>
    /// Submits an action that was decided on at a tip. It sends nothing if the chain has moved on, or while the
    /// validator has a pending transaction, which may be the same action from an incarnation that has died.
    /// </summary>
    /// <param name="action">A body with only its action set.</param>
    /// <returns>Whether the pool has it.</returns>
    /// <exception cref="CallRefusedException">The pool has refused it, or does not answer.</exception>
    public async Task<bool> TrySend(
        PublicKey validator, Protocol.V1.TransactionBody action, ChainTip tip, CancellationToken cancellation)
    {
        var sender = Did.OfKey(validator);
        var nonces = await chain.Sending.Nonces(caller, sender, cancellation);
        if (nonces.Height != tip.Height || nonces.NextFreeNonce != nonces.NextNonce) return false;

        var lifetime = Math.Min(ExpirySlots + (chain.Genesis.Work?.FinalityDepth ?? 0), tip.System.Parameters.MaxExpiryAhead);
        var body = new Protocol.V1.TransactionBody(action)
        {
            ChainId = tip.ChainId,
            Sender = sender.ToString(),
            Nonce = nonces.NextNonce,
            ExpiryHeight = tip.Height + lifetime,
            ExpirySlot = tip.HasBlocksOnDemand ? tip.NextSlot + lifetime : 0,
        };
        var outcomes = await chain.Submissions.Submit(
            caller, [keys.Sign(validator, body)], trace: "", cancellation);
        var outcome = outcomes[0] ?? throw ErrorReason.OutcomeUnknown.Because();
        return outcome.Refusal is { } refusal ? throw chain.Submissions.Explain(refusal) : true;
    }
}
