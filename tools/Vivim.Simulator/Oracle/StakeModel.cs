using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Simulator.Oracle;

/// <summary>The block that a model executes, and the parameters of its height.</summary>
internal sealed record ModelBlock(ulong Height, long TimeMs, IReadOnlyDictionary<string, ulong> Parameters, SlotModel Slots)
{
    public ulong Slot => Slots.GetSlot(Height);

    public bool ClosesSlot => Slots.GetSlot(Height + 1) > Slot;

    public ulong EpochHeights => Parameters["epochHeights"];

    public ulong Epoch => (Slot - 1) / EpochHeights;
}

/// <summary>What a proposal has slashed, by the pool that it came from.</summary>
internal sealed record ModelEscrow(
    PublicKey Validator, ulong ProposalId, long EndMs, List<(ModelPool Pool, ulong Amount)> Parts);

/// <summary>
/// Keeps pools, jail and escrows a second time, by docs/spec/stake.md. It knows only validators' keys as holders and
/// operators, and none of the limits that a run cannot reach.
/// </summary>
internal sealed class StakeModel(TokenAccounts accounts, List<string> outcomes)
{
    private const string InEscrow = "escrow";
    private const string InTransit = "transit";

    private readonly Dictionary<PublicKey, ModelPool> pools = [];
    private readonly Dictionary<PublicKey, PublicKey> operators = [];
    private readonly Dictionary<PublicKey, ulong> commissions = [];
    private readonly Dictionary<(PublicKey Validator, ulong Epoch), ModelPool> unbonding = [];
    private readonly Dictionary<(PublicKey Holder, PublicKey Validator, ulong Epoch), long> claims = [];
    private readonly Dictionary<PublicKey, ulong> jailed = [];
    private readonly HashSet<PublicKey> tombstoned = [];
    private readonly List<ModelEscrow> escrows = [];

    public IReadOnlyList<ModelEscrow> Escrows => escrows;

    /// <summary>Returns null for a key that is no candidate.</summary>
    public ModelPool? FindPool(PublicKey key) => pools.GetValueOrDefault(key) is { Shares: > 0 } pool ? pool : null;

    public bool IsJailed(PublicKey key) => jailed.ContainsKey(key);

    public bool IsTombstoned(PublicKey key) => tombstoned.Contains(key);

    public IEnumerable<PublicKey> ListEligible(ModelBlock block) => pools.Keys
        .Where(key => pools[key][operators[key]] >= block.Parameters["minSelfStake"] && !IsJailed(key) && !IsTombstoned(key))
        .Order();

    public void Register(PublicKey key, PublicKey owner, string payer, ulong amount, ulong commissionPpm)
    {
        pools[key] = new ModelPool(accounts, $"pool of {key}");
        pools[key].Buy(owner, payer, amount);
        operators[key] = owner;
        commissions[key] = commissionPpm;
    }

    public void Jail(PublicKey key, ModelBlock block) => jailed[key] = block.Slot;

    /// <summary>Pays a validator's reward out of the treasury.</summary>
    public void Reward(PublicKey key, ulong amount)
    {
        var commission = ModelPool.Multiply(amount, commissions[key], 1_000_000);
        accounts.Move(TokenAccounts.Treasury, $"{Did.OfKey(operators[key])}", commission);
        accounts.Move(TokenAccounts.Treasury, pools[key].Account, amount - commission);
    }

    /// <returns>Null for an action that is none of stake.</returns>
    public ReceiptCode? Execute(Transaction transaction, ModelBlock block)
    {
        ReceiptCode? code = transaction.Action switch
        {
            RegisterCandidateAction action => Register(transaction.Sender.Key, action, block),
            DelegateAction action => Delegate(transaction.Sender.Key, action, block),
            UndelegateAction action => Undelegate(transaction.Sender.Key, action, block),
            WithdrawAction => Withdraw(transaction.Sender.Key, block),
            UnjailAction action => Unjail(transaction.Sender.Key, action.Validator, block),
            _ => null,
        };
        if (code == ReceiptCode.Ok)
        {
            outcomes.Add(transaction.Action.GetType().Name[..^"Action".Length].ToLowerInvariant());
        }

        return code;
    }

    /// <summary>Slashes for a double signature, unless that has happened before.</summary>
    public void Punish(PublicKey key, ModelBlock block)
    {
        if (!tombstoned.Add(key)) return;
        if (FindEscrow(key) is { } escrow) Settle(escrow, isRefunded: false);
        var oldestVote = block.Slot - Math.Min(block.Slot, block.Parameters["maxEvidenceAge"]);
        foreach (var (pool, amount) in ListLosses(key, block.Parameters["equivocationSlashPpm"], oldestVote, block))
        {
            accounts.Move(pool.Account, TokenAccounts.Treasury, amount);
            outcomes.Add(pool == FindPool(key) ? "slashed" : "slashed-while-unbonding");
        }
    }

    /// <summary>Returns what each pool that has backed a height would lose.</summary>
    public List<(ModelPool Pool, ulong Amount)> ListLosses(
        PublicKey key, ulong ppm, ulong sinceSlot, ModelBlock block) =>
    [
        .. unbonding.Where(entry => entry.Key.Validator == key && GetLastBacked(entry.Key.Epoch, block) >= sinceSlot)
            .Select(entry => entry.Value)
            .Append(FindPool(key))
            .OfType<ModelPool>()
            .Select(pool => (Pool: pool, Amount: ModelPool.Multiply(pool.Tokens, ppm, 1_000_000)))
            .Where(loss => loss.Amount > 0),
    ];

    public ModelEscrow? FindEscrow(PublicKey key) => escrows.Find(escrow => escrow.Validator == key);

    public void Hold(ModelEscrow escrow)
    {
        escrows.RemoveAll(other => other.Validator == escrow.Validator);
        escrows.Add(escrow);
        foreach (var (pool, amount) in escrow.Parts) accounts.Move(pool.Account, InEscrow, amount);
        outcomes.Add("escrowed");
    }

    public void Settle(ModelEscrow escrow, bool isRefunded)
    {
        escrows.Remove(escrow);
        foreach (var (pool, amount) in escrow.Parts)
        {
            accounts.Move(InEscrow, isRefunded && pool.Shares > 0 ? pool.Account : TokenAccounts.Treasury, amount);
        }

        if (isRefunded && !IsTombstoned(escrow.Validator)) jailed.Remove(escrow.Validator);
        outcomes.Add(isRefunded ? "refunded" : "forfeited");
    }

    /// <summary>Compares every pool's tokens and shares with a node's state.</summary>
    public void Compare(Func<byte[], byte[]?> read, ulong height)
    {
        foreach (var (key, pool) in pools) Require(pool, read(StakeKey.Candidate(key))?[Did.Size..]);
        foreach (var ((key, epoch), pool) in unbonding) Require(pool, read(StakeKey.Unbonding(key, epoch)));

        void Require(ModelPool pool, byte[]? value)
        {
            var reader = new CanonicalReader(value ?? new byte[16]);
            var actual = (Tokens: reader.U64(), Shares: reader.U64());
            if (actual == (pool.Tokens, pool.Shares)) return;
            throw new ViolationException(
                "stake", $"after block {height}, the {pool.Account} has {actual}, not ({pool.Tokens}, {pool.Shares})");
        }
    }

    private static ulong GetLastBacked(ulong epoch, ModelBlock block) => ((epoch + 1) * block.EpochHeights) + 1;

    private ReceiptCode Register(PublicKey sender, RegisterCandidateAction action, ModelBlock block)
    {
        var key = action.Validator;
        if (IsTombstoned(key)) return ReceiptCode.Tombstoned;
        if (FindPool(key) is not null) return ReceiptCode.CandidateExists;
        if (FindEscrow(key) is not null) return ReceiptCode.SlashPending;
        if (action.Amount < block.Parameters["minSelfStake"]) return ReceiptCode.StakeTooLow;
        Register(key, sender, $"{Did.OfKey(sender)}", action.Amount, action.CommissionPpm);
        return ReceiptCode.Ok;
    }

    private ReceiptCode Delegate(PublicKey holder, DelegateAction action, ModelBlock block)
    {
        var key = action.Validator;
        if (FindPool(key) is not { } pool) return ReceiptCode.CandidateUnknown;
        if (pool.Tokens == 0) return ReceiptCode.PoolEmpty;
        if (IsTombstoned(key)) return ReceiptCode.Tombstoned;
        if (FindEscrow(key) is not null) return ReceiptCode.SlashPending;
        if (holder != operators[key] && pool[operators[key]] < block.Parameters["minSelfStake"]) return ReceiptCode.PoolClosed;
        if (pool.ToShares(action.Amount) == 0) return ReceiptCode.StakeTooLow;
        pool.Buy(holder, $"{Did.OfKey(holder)}", action.Amount);
        return ReceiptCode.Ok;
    }

    private ReceiptCode Undelegate(PublicKey holder, UndelegateAction action, ModelBlock block)
    {
        var key = action.Validator;
        if (FindPool(key) is not { } pool) return ReceiptCode.CandidateUnknown;
        if (pool[holder] == 0) return ReceiptCode.NotEnoughStake;
        var worth = pool.ToTokens(pool[holder]);
        if (action.Amount > worth) return pool.Tokens == 0 ? ReceiptCode.PoolEmpty : ReceiptCode.NotEnoughStake;
        var shares = action.Amount == 0 || action.Amount == worth ? pool[holder] : pool.ToShares(action.Amount);
        if (shares < pool[holder] && pool.ToTokens(shares) == 0) return ReceiptCode.StakeTooLow;

        var amount = pool.Sell(holder, shares, InTransit);
        if (amount == 0) return ReceiptCode.Ok;
        unbonding.TryAdd((key, block.Epoch), new ModelPool(accounts, $"pool of {key} in epoch {block.Epoch}"));
        var waiting = unbonding[(key, block.Epoch)];
        if (waiting.ToShares(amount) > 0)
        {
            claims[(holder, key, block.Epoch)] = block.TimeMs + (long)block.Parameters["unbondingMs"];
        }

        waiting.Buy(holder, InTransit, amount);
        return ReceiptCode.Ok;
    }

    private ReceiptCode Withdraw(PublicKey holder, ModelBlock block)
    {
        var own = claims.Where(claim => claim.Key.Holder == holder).ToList();
        if (own.Count == 0) return ReceiptCode.NothingToWithdraw;
        own.RemoveAll(claim => block.TimeMs < claim.Value
            || block.Slot <= GetLastBacked(claim.Key.Epoch, block) + block.Parameters["maxEvidenceAge"]);
        foreach (var (claim, _) in own)
        {
            var pool = unbonding[(claim.Validator, claim.Epoch)];
            pool.Sell(holder, pool[holder], $"{Did.OfKey(holder)}");
            claims.Remove(claim);
        }

        return own.Count == 0 ? ReceiptCode.StillUnbonding : ReceiptCode.Ok;
    }

    private ReceiptCode Unjail(PublicKey sender, PublicKey key, ModelBlock block)
    {
        if (sender != key) return ReceiptCode.NotTheOperator;
        if (IsTombstoned(key)) return ReceiptCode.Tombstoned;
        if (!jailed.TryGetValue(key, out var slot)) return ReceiptCode.NotJailed;
        if (FindEscrow(key) is not null) return ReceiptCode.SlashPending;
        if ((slot - 1) / block.EpochHeights == block.Epoch) return ReceiptCode.StillJailed;
        jailed.Remove(key);
        return ReceiptCode.Ok;
    }
}
