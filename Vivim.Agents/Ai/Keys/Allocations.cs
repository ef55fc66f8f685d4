using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Keys;

/// <summary>
/// Gives each worker type the least key that does its job: a virtual key without a secret, for one worker type and one model.
/// The worker's calls then count against that key's limits too, and prefer its provider key.
/// The chat and the agents have such a key for their budget, which an allocation binds in the same way.
/// </summary>
public sealed class Allocations
{
    /// <summary>An allocation's name is this prefix and the worker type.</summary>
    internal const string Prefix = "for-";

    private readonly KeyLedger ledger;
    private readonly AiCalls calls;
    private readonly DailyBudgets budgets;
    private readonly ILogger log;

    internal Allocations(KeyLedger ledger, AiCalls calls, DailyBudgets budgets, ILogger log)
    {
        this.ledger = ledger;
        this.calls = calls;
        this.budgets = budgets;
        this.log = log;
    }

    /// <summary>Allocates the cheapest and narrowest provider key that serves a model.</summary>
    /// <exception cref="CallRefusedException">No key serves the model, or API_KEY_EXISTS.</exception>
    public async Task<V1.ApiKey> Allocate(string workerType, string model, CancellationToken cancellation)
    {
        if (workerType != Settings.AiSettings.Assistant) return await AllocateBudget(workerType, model, cancellation);
        var keys = await ledger.Keys(cancellation, TimeSpan.Zero);
        if (AllocationOf(workerType, keys) is { } present)
            throw ErrorReason.ApiKeyExists.Because($"{workerType} has the key {present.Name}: revoke it first");
        var route = await RequireBest(new(model, "", CallPurpose.Ask) { Worker = workerType }, cancellation);
        var earlier = keys.Keys.Count(name => name.StartsWith(Prefix + workerType, StringComparison.Ordinal));
        var key = new V1.ApiKey
        {
            Name = earlier == 0 ? Prefix + workerType : $"{Prefix}{workerType}-{earlier + 1}",
            ProviderKeys = { route.Key.Name },
            Permissions = new() { Models = { route.Model }, WorkerTypes = { workerType } },
            AllocationReason = $"it is the cheapest and narrowest key for {route.Model}",
        };
        return await ledger.Change(new KeyCommand { Key = key.Name, Create = new() { Key = key } }, cancellation);
    }

    /// <summary>Lists the allocations that have a better provider key now.</summary>
    /// <param name="apply">Whether to move them.</param>
    public async Task<IReadOnlyList<V1.AllocationMove>> Optimize(bool apply, CancellationToken cancellation)
    {
        List<V1.AllocationMove> moves = [];
        var keys = await ledger.Keys(cancellation, TimeSpan.Zero);
        foreach (var key in keys.Values.Select(record => record.Key).Where(key => key.IsAllocation() && key.RevokedReason.Length == 0))
        {
            // Without a provider key, each call takes the best by itself.
            if (key.ProviderKeys.Count == 0) continue;
            var present = keys[key.ProviderKeys[0]].Key;
            if (await FindBest(key, cancellation) is not { } best || best.Key.Name == present.Name) continue;
            var reason = present.Unusable(ledger.NowMs)?.Message
                ?? (HasBudget(present) ? $"it is the cheapest and narrowest key for {best.Model}" : $"{present.Name} is used up");
            moves.Add(new() { Key = key.Name, FromProviderKey = present.Name, ToProviderKey = best.Key.Name, Reason = reason });
            if (apply) await Move(moves[^1], cancellation);
        }

        return moves;
    }

    /// <summary>Makes a worker's order, which its allocation pays for if it has one.</summary>
    internal async Task<CallOrder> OrderOf(string workerType, string model, string caller, CancellationToken cancellation) =>
        new(model, caller, CallPurpose.Ask)
        {
            Worker = workerType,
            VirtualKey = AllocationOf(workerType, await ledger.Keys(cancellation))?.Name ?? "",
        };

    /// <summary>Moves an allocation for good if its provider key has no quota left, and another key has answered.</summary>
    internal async Task MoveIfExhausted(CallReceipt receipt, CancellationToken cancellation)
    {
        if (!receipt.Key.IsAllocation() || receipt.Key.ProviderKeys is not [var present] || present == receipt.Call.ProviderKey) return;
        var reason = ((ErrorReason[])[ErrorReason.BudgetExceeded, ErrorReason.ProviderRateLimited, ErrorReason.ProviderRefusedKey])
            .Select(exhausted => $"{present}: {exhausted.Name}").FirstOrDefault(receipt.Call.Fallback.Split(", ").Contains);
        if (reason is null) return;
        try
        {
            await Move(new()
            {
                Key = receipt.Key.Name,
                FromProviderKey = present,
                ToProviderKey = receipt.Call.ProviderKey,
                Reason = reason
            }, cancellation);
        }
        catch (CallRefusedException refusal)
        {
            // The answer is paid for, and must not be lost. The next call tries again.
            log.LogWarning("{Key} cannot be moved: {Cause}", receipt.Key.Name, refusal.Message);
        }
    }

    private static V1.ApiKey? AllocationOf(string workerType, IReadOnlyDictionary<string, KeyRecord> keys) => keys.Values
        .Select(record => record.Key)
        .FirstOrDefault(key => key.IsAllocation() && key.RevokedReason.Length == 0 && key.Permissions.WorkerTypes.Contains(workerType));

    /// <summary>A key counts as used up when less than a hundredth of a budget is left, since a call reserves more than it costs.</summary>
    private bool HasBudget(V1.ApiKey key) => key.Allowances.All(allowance =>
        !allowance.Meter.IsMoney() || !(allowance.Left() <= allowance.Limit / 100)
            || (allowance.RenewsAtMs > 0 && allowance.RenewsAtMs <= ledger.NowMs));

    /// <summary>A budget's key must never be revoked, so another allocation replaces the last.</summary>
    private async Task<V1.ApiKey> AllocateBudget(string holder, string model, CancellationToken cancellation)
    {
        var holders = budgets.Keys.Select(key => key[Prefix.Length..]).Prepend(Settings.AiSettings.Assistant);
        var budget = budgets.Find(Prefix + holder) ?? budgets.Find(DailyBudgets.AgentPrefix + holder)
            ?? throw ErrorReason.InvalidArgument.Because($"these call models: {string.Join(", ", holders)}");
        var order = budget.Order;
        var route = await RequireBest(model.Length > 0 ? order with { Model = model } : order, cancellation);
        if (route.IsEmbedded) throw ErrorReason.ModelUnknown.Because("there is no provider key to allocate: vivim keys add");
        var fitsSettings = (order.Provider.Length == 0 || order.Provider == route.Key.Provider)
            && (order.Models.Count == 0 || order.Models.Intersect([route.Model, $"{route.Key.Provider}/{route.Model}"]).Any());
        KeyForm.Require(fitsSettings, $"the settings of {budget.Holder} name another model or provider: change them first");

        var allocation = new V1.ApiKey
        {
            ProviderKeys = { route.Key.Name },
            Permissions = new(),
            AllocationReason = $"it is the cheapest and narrowest key for {route.Model}",
        };
        if (model.Length > 0) allocation.Permissions.Models.Add(route.Model);
        await budgets.Apply(order.VirtualKey, cancellation);
        return await ledger.Change(new KeyCommand { Key = order.VirtualKey, Allocate = allocation }, cancellation);
    }

    private async Task<Route> RequireBest(CallOrder order, CancellationToken cancellation) =>
        await FindBest(order, cancellation) ?? throw ErrorReason.BudgetExceeded.Because("every key for it is used up");

    private async Task<Route?> FindBest(V1.ApiKey allocation, CancellationToken cancellation)
    {
        var permitted = allocation.Permissions;
        var order = budgets.Find(allocation.Name)?.Order
            ?? new("", "", CallPurpose.Ask) { Worker = permitted.WorkerTypes.FirstOrDefault("") };
        try
        {
            return await FindBest(permitted.Models is [var model] ? order with { Model = model } : order, cancellation);
        }
        catch (CallRefusedException refusal) when (!refusal.Reason.IsTemporary)
        {
            // One allocation without any key must not keep the others from moving.
            log.LogWarning("{Key} has no provider key to move to: {Cause}", allocation.Name, refusal.Message);
            return null;
        }
    }

    /// <summary>Ignores the order's present allocation.</summary>
    private async Task<Route?> FindBest(CallOrder order, CancellationToken cancellation) =>
        (await calls.Routes(order with { VirtualKey = "" }, _ => true, "", cancellation))
            .FirstOrDefault(route => HasBudget(route.Key));

    private async Task Move(V1.AllocationMove move, CancellationToken cancellation)
    {
        await ledger.Change(new KeyCommand { Key = move.Key, Move = move }, cancellation);
        log.LogInformation(
            "{Key} has moved from {From} to {To}: {Reason}", move.Key, move.FromProviderKey, move.ToProviderKey, move.Reason);
    }
}
