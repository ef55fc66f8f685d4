using Google.Protobuf;
using Vivim.Actors.Telemetry;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Accounts;

/// <summary>An account's next committed nonce, and the height at which it was read.</summary>
internal sealed record AccountPosition(ulong Nonce, ulong Height);

/// <summary>
/// An agent's own identity on the chain. It keeps no state, so several nodes may use one key at once.
/// Does not own the key.
/// </summary>
internal sealed class ChainAccount(IChain chain, SigningKey key, TimeProvider clock)
{
    private const string Caller = "agents";
    private const uint ExpiryHeights = 1_000;
    private const int MaxAttempts = 10;

    /// <summary>How long to search for a proof of work before reading its anchor and price again.</summary>
    private static readonly TimeSpan WorkSlice = TimeSpan.FromSeconds(10);

    /// <summary>The account's did:vivim, whether or not it is registered yet. For a device's key, set its owner.</summary>
    public Did Did { get; init; } = DeriveDid(key.PublicKey);

    /// <summary>The key, for signatures outside the chain.</summary>
    public SigningKey Key => key;

    private ulong Lifetime => Math.Min(ExpiryHeights, chain.Genesis.Parameters.MaxExpiryAhead);

    private TimeSpan BlockTimeout => TimeSpan.FromMinutes(1) + chain.FinalityTimeout;

    /// <summary>Derives the did:vivim whose signing key and only rotation key is this key.</summary>
    public static Did DeriveDid(PublicKey key) => Did.OfRegistration(CreateRegistration(key).ToByteArray());

    /// <summary>Registers the identity unless it exists. Pays with a proof of work if the chain charges.</summary>
    /// <exception cref="CallRefusedException">UNKNOWN_ACTION under rules-version 1, or the pool's refusal.</exception>
    public async Task EnsureRegistered(CancellationToken cancellation)
    {
        var sender = Did.OfKey(key.PublicKey);
        var attempts = 0;
        while (true)
        {
            // Reading the nonce first makes a concurrent registration either visible, or a rival for that nonce.
            var position = await ReadPosition(sender, cancellation);
            var identity = await chain.Identities.Find(Caller, Did, prove: false, cancellation);
            if (identity.Value.Record is not null) return;
            if (await TryPayForRegistration(position.Nonce, cancellation) is not { } action) continue;
            attempts++;
            try
            {
                if (await Submit(Sign(action, sender, position), cancellation) != ReceiptCode.KeyInUse) return;
                throw ErrorReason.KeyInUse.Because($"the agent's key {sender} signs for another identity");
            }
            catch (CallRefusedException e) when (HasLostRace(e) && attempts < MaxAttempts)
            {
                await WaitForRival(position, cancellation);
            }
        }
    }

    /// <summary>Reads the next committed nonce, which is 0 for an unregistered identity.</summary>
    public Task<AccountPosition> ReadPosition(CancellationToken cancellation) => ReadPosition(Did, cancellation);

    /// <summary>Signs an action. The same action and position always give the same bytes.</summary>
    /// <param name="action">A body with only its action set.</param>
    public TransactionEnvelope Sign(V1.TransactionBody action, AccountPosition position) => Sign(action, Did, position);

    /// <summary>Signs a friend request.</summary>
    public V1.FriendConsent SignFriendRequest(Did addressee, ulong height) =>
        FriendshipConsent.Sign(key, Did, addressee, height, clock.GetUtcNow(), chain.Genesis.ChainId).ToMessage();

    /// <summary>Returns the first height at which a block may include a transaction that this class has signed.</summary>
    public ulong GetFirstHeight(V1.TransactionBody signed) => signed.ExpiryHeight - Lifetime + 1;

    /// <summary>Submits a transaction and waits for its receipt. Submitting the same bytes again is harmless.</summary>
    /// <exception cref="CallRefusedException">
    /// The pool's refusal. After a temporary one, such as OUTCOME_UNKNOWN, the transaction may still commit.
    /// </exception>
    public async Task<ReceiptCode> Submit(TransactionEnvelope envelope, CancellationToken cancellation)
    {
        var outcomes = await chain.Submissions.Submit(Caller, [envelope], TransactionTrace.Current, cancellation);
        var outcome = outcomes[0] ?? throw ErrorReason.OutcomeUnknown.Because();
        if (outcome.Refusal is { } refusal) throw chain.Submissions.Explain(refusal);

        // Even with a receipt from the pool, wait for this node's ledger, so that the caller reads its own write.
        var id = outcome.TransactionId;
        var found = await chain.Transactions.Find(id, wait: true, BlockTimeout, cancellation);
        var receipt = found.Receipt ?? outcome.Receipt ?? await chain.Blocks.FindReceipt(Caller, id, cancellation);
        if (receipt is null)
        {
            throw found.Pool switch
            {
                { Dropped: { } dropped } => chain.Submissions.Explain(dropped),
                { State: PoolState.Expired } => ErrorReason.Expired.Because($"transaction {id} has expired"),
                _ => ErrorReason.OutcomeUnknown.Because($"transaction {id} is in no block yet"),
            };
        }

        await WaitAbove(receipt.Height - 1, cancellation);
        return receipt.Code;
    }

    /// <summary>
    /// Registers if necessary, sends an action, and waits for its receipt. A pending transaction commits first.
    /// That may be the same action from a crashed node, so expect codes such as ALREADY_LABELED.
    /// </summary>
    /// <exception cref="CallRefusedException">See <see cref="EnsureRegistered"/> and <see cref="Submit"/>.</exception>
    public async Task<ReceiptCode> Execute(V1.TransactionBody action, CancellationToken cancellation)
    {
        await EnsureRegistered(cancellation);
        for (var attempt = 1; ; attempt++)
        {
            var position = await ReadPosition(cancellation);
            try
            {
                return await Submit(Sign(action, position), cancellation);
            }
            catch (CallRefusedException e) when (HasLostRace(e) && attempt < MaxAttempts)
            {
                await WaitForRival(position, cancellation);
            }
        }
    }

    /// <summary>As <see cref="Execute"/> for each action, but so that they share blocks. Their order is not kept.</summary>
    public async Task<ReceiptCode[]> ExecuteAll(IReadOnlyList<V1.TransactionBody> actions, CancellationToken cancellation)
    {
        await EnsureRegistered(cancellation);
        var first = await ReadPosition(cancellation);
        var envelopes = actions.Select((action, i) => Sign(action, first with { Nonce = first.Nonce + (ulong)i })).ToList();
        var codes = new ReceiptCode[actions.Count];

        // Each transaction is submitted again below, which reports any refusal.
        await chain.Submissions.Submit(
            Caller, [.. envelopes.Take(Submissions.MaxBatch)], TransactionTrace.Current, cancellation);
        foreach (var (i, envelope) in envelopes.Index())
        {
            try
            {
                codes[i] = await Submit(envelope, cancellation);
            }
            catch (CallRefusedException e) when (HasLostRace(e))
            {
                codes[i] = await Execute(actions[i], cancellation);
            }
        }

        return codes;
    }

    /// <summary>Whether another transaction has taken the nonce, or has raised the price of a registration.</summary>
    private static bool HasLostRace(CallRefusedException refusal) =>
        refusal.Reason == ErrorReason.NonceConflict
        || refusal.Reason == ErrorReason.NonceStale
        || refusal.Reason == ErrorReason.RegistrationUnpaid;

    private static V1.RegisterIdentity CreateRegistration(PublicKey key)
    {
        var text = Did.OfKey(key).ToString();
        return new() { SigningKey = text, RotationKeys = { text } };
    }

    /// <returns>Null if one slice of time was too short for the proof of work.</returns>
    private async Task<V1.TransactionBody?> TryPayForRegistration(ulong nonce, CancellationToken cancellation)
    {
        var system = await ReadSystemState(cancellation);
        var registration = CreateRegistration(key.PublicKey);
        var bits = system.Work.Bits(system.Parameters);
        if (bits == 0) return new() { RegisterIdentity = registration };

        using var slice = new CancellationTokenSource(WorkSlice, clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(slice.Token, cancellation);
        var start = new RegistrationWork(system.Work.Anchor, (ulong)Random.Shared.NextInt64());
        var work = await Task.Factory.StartNew(
            () => start.CountOn(Did, nonce, bits, stop.Token),
            cancellation,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        cancellation.ThrowIfCancellationRequested();
        if (work is null) return null;
        var anchor = ByteString.CopyFrom(work.Anchor.Bytes);
        return new() { PaidRegistration = new() { Registration = registration, Anchor = anchor, Counter = work.Counter } };
    }

    /// <summary>Reads the chain's rules and prices.</summary>
    /// <exception cref="CallRefusedException">UNKNOWN_ACTION under rules-version 1, or NOT_READY.</exception>
    public async Task<SystemState> ReadSystemState(CancellationToken cancellation)
    {
        var ledger = (await chain.Status.Read(cancellation)).Ledger ?? throw ErrorReason.NotReady.Because();
        if (ledger.Tip.System.RulesVersion >= 2) return ledger.Tip.System;
        throw ErrorReason.UnknownAction.Because(
            "agents need rules-version 2 to write to the chain; "
            + "for each validator, run: vivim validators activate-rules 2 --height N");
    }

    private async Task<AccountPosition> ReadPosition(Did sender, CancellationToken cancellation)
    {
        var account = await chain.Identities.Account(Caller, sender, prove: false, cancellation);
        return new AccountPosition(account.Value.Record.Nonce, account.Height);
    }

    private TransactionEnvelope Sign(V1.TransactionBody action, Did sender, AccountPosition position)
    {
        var body = new V1.TransactionBody(action)
        {
            ChainId = chain.Genesis.ChainId,
            Sender = sender.ToString(),
            Nonce = position.Nonce,
            ExpiryHeight = position.Height + Lifetime,
        };
        return TransactionEnvelope.Sign(body, key);
    }

    /// <summary>Waits for the first height at which the transaction that has won a race can be final.</summary>
    private Task WaitForRival(AccountPosition position, CancellationToken cancellation) =>
        WaitAbove(position.Height + (chain.Genesis.Work?.FinalityDepth ?? 0), cancellation);

    private async Task WaitAbove(ulong height, CancellationToken cancellation)
    {
        try
        {
            await chain.State.WaitAbove(height, cancellation).WaitAsync(BlockTimeout, clock, cancellation);
        }
        catch (TimeoutException)
        {
            throw ErrorReason.NotAnswered.Because(
                $"this node has committed no block after {height} for {BlockTimeout.TotalSeconds:0} s");
        }
    }
}
