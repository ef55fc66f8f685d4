using Vivim.Ledger.Execution.Actions;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution;

/// <summary>The facts that the rules need about the sender of one transaction. <see cref="SenderStates"/> reads them.</summary>
/// <param name="SigningKey">Null if the sender is not registered.</param>
public sealed record SenderState(AccountRecord Account, PublicKey? SigningKey, bool IsAuthority)
{
    /// <summary>Who has invited this did:key; null where nobody has.</summary>
    public Did? InvitedBy { get; init; }

    /// <summary>Whether this did:key has stake that is bonded or unbonding.</summary>
    public bool HasStake { get; init; }

    /// <summary>The other keys that may sign for this did:vivim.</summary>
    public IReadOnlyList<Device> Devices { get; init; } = [];

    /// <summary>The time by which the devices' ends are judged: that of the last block. 0 under rules that have no ends.</summary>
    public long TimeMs { get; init; }

    /// <summary>Null unless this did:vivim has deleted its account.</summary>
    public DeletionRecord? Deletion { get; init; }

    /// <summary>Why the identity's key log rules the transaction out. Null for every action except a key operation.</summary>
    public Refusal? KeyLogRefusal { get; init; }

    /// <summary>The sender's units. They are read only for a transaction that has a cost, and are 0 for any other.</summary>
    public ulong Balance { get; init; }

    /// <summary>Who has invited a key; null where nobody has.</summary>
    public static Did? InviterOf(IStateReader state, in PublicKey key)
    {
        var reader = new CanonicalReader(state.Get(StateKey.Invitation(key)));
        return reader.Remaining == 0 ? null : Did.Decode(ref reader);
    }

    /// <summary>Why the transaction's signer may not send it, or null.</summary>
    public Refusal? CheckSigner(Transaction transaction)
    {
        if (SigningKey is null)
            return new Refusal(
                RefusalReason.SenderUnknown, $"{transaction.Sender} is not registered: register, wait for the receipt, then send");
        if (Deletion is not null) return new Refusal(RefusalReason.AccountDeleted, Deletion.Describe(transaction.Sender));
        if (transaction.Envelope.Signer == SigningKey) return KeyLogRefusal;
        return CheckDevice(transaction) is { } problem ? new Refusal(RefusalReason.SignerNotAuthorized, problem) : null;
    }

    /// <summary>
    /// Whether a did:key may send an action that needs tokens. One that has left the set can still manage its stake and
    /// spend. A fresh key cannot, even with tokens, or it would bypass the price of a registration.
    /// </summary>
    public bool MayUseTokensAsKey(TransactionAction action) =>
        IsAuthority || (action is not AuthorityAction && (HasStake || (action.Outlay > 0 && Account.Nonce > 0)));

    /// <summary>Why the sender cannot pay for a transaction, or null. Incoming tokens count from the next block.</summary>
    /// <param name="reserved">The cost of the sender's transactions that come before it.</param>
    public Refusal? CheckBalance(Transaction transaction, UInt128 reserved = default)
    {
        if (transaction.Cost == 0 || reserved + transaction.Cost <= Balance) return null;
        var earlier = UInt128.Min(reserved, Balance);
        var pending = earlier == 0 ? "" : $", and its earlier transactions {TokenAmount.Format(earlier)}";
        return new Refusal(
            RefusalReason.BalanceTooLow,
            $"{transaction.Sender} has {TokenAmount.Format(Balance)}, but this takes {TokenAmount.Format(transaction.Cost)}{pending}")
        {
            Metadata = ErrorMetadata.OfLimit((long)Balance, "units"),
        };
    }

    /// <summary>Reads a did:vivim's account and keys.</summary>
    internal static SenderState OfPerson(IStateReader state, in Did person) => new(
        AccountRecord.FromState(state.Get(StateKey.Account(person))),
        state.Get(StateKey.Identity(person)) is { } identity ? IdentityRecord.FromBytes(identity).SigningKey : null,
        IsAuthority: false)
    {
        Devices = Device.FromState(state.Get(StateKey.Devices(person))),
        Deletion = state.DeletionOf(person),
    };

    private string? CheckDevice(Transaction transaction)
    {
        if (Devices.FirstOrDefault(one => one.Key == transaction.Envelope.Signer) is not { } device)
            return $"the signer is not the signing key of {transaction.Sender}, nor one of its devices";
        if (transaction.Action.NeededPermission is not { } permission) return "only the signing key may do this, and no device";
        if (transaction.Fee > 0) return "only the signing key may pay a fee, and no device";
        if (!device.Permissions.Contains(permission))
            return $"this device lacks the permission '{KebabCase.Of($"{permission}")}'";
        if (!device.IsValidAt(height: 0, TimeMs))
            return $"this device's rights ended at {DateTimeOffset.FromUnixTimeMilliseconds(device.EndMs):u}";
        // The expiry decides, so that no transaction waits in a pool beyond its device's last height.
        return device.IsValidAt(transaction.ExpiryHeight, TimeMs) && (device.LastHeight == 0 || transaction.ExpirySlot == 0)
            ? null
            : $"this device may act up to height {device.LastHeight}, and its transactions must expire by then, without a slot";
    }
}

/// <summary>Reads the senders of transactions for the block after a tip. It reads each sender once.</summary>
/// <param name="state">The state after the tip.</param>
public sealed class SenderStates(IStateReader state, ChainTip tip)
{
    private readonly Dictionary<Did, SenderState> known = [];

    /// <summary>The facts about this transaction's sender.</summary>
    public SenderState Of(Transaction transaction)
    {
        var did = transaction.Sender;
        if (!known.TryGetValue(did, out var sender))
            known[did] = sender = did.Method == DidMethod.Key ? OfKey(did) : OfPerson(did);
        if (transaction.Cost > 0) sender = sender with { Balance = state.GetBalance(did) };
        return transaction.Action is KeyOperationAction operation
            ? sender with { KeyLogRefusal = KeyOperationRule.Check(operation, did.Key, state, tip.TimeMs) }
            : sender;
    }

    private SenderState OfPerson(in Did did) =>
        SenderState.OfPerson(state, did) with { TimeMs = tip.Rules().HasDeviceEnds ? tip.TimeMs : 0 };

    private SenderState OfKey(in Did did) =>
        new(AccountRecord.FromState(state.Get(StateKey.Account(did))), did.Key, tip.Validators.IndexOf(did.Key) >= 0)
        {
            InvitedBy = SenderState.InviterOf(state, did.Key),
            HasStake = state.Get(StakeKey.Holdings(did)) is not null,
        };
}
