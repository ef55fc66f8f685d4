using Akka.Actor;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Chain.Queries;

/// <summary>The state on which an action was decided.</summary>
/// <param name="Nonces">Those of this operator's validators.</param>
public sealed record SendingBasis(ChainTip Tip, IReadOnlyDictionary<PublicKey, ulong> Nonces);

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

    /// <summary>Call it in the read of the state that decides on an action.</summary>
    public SendingBasis ReadBasis(IStateReader state, ChainTip tip) => new(
        tip, Keys.ToDictionary(key => key, key => AccountRecord.FromState(state.Get(StateKey.Account(Did.OfKey(key)))).Nonce));

    /// <summary>
    /// Submits an action. It sends nothing if the validator has another transaction since the decision, committed or
    /// pending, which may be the same action from an incarnation that has died.
    /// </summary>
    /// <param name="action">A body with only its action set.</param>
    /// <returns>Whether the pool has it.</returns>
    /// <exception cref="CallRefusedException">The pool has refused it, or does not answer.</exception>
    public async Task<bool> TrySend(
        PublicKey validator, Protocol.V1.TransactionBody action, SendingBasis basis, CancellationToken cancellation)
    {
        var tip = basis.Tip;
        var sender = Did.OfKey(validator);
        var nonces = await chain.Sending.Nonces(caller, sender, cancellation);
        if (nonces.NextNonce != basis.Nonces.GetValueOrDefault(validator) || nonces.NextFreeNonce != nonces.NextNonce) return false;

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
