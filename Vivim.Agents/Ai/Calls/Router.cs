using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Providers;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>A provider key and a model that could serve a call.</summary>
internal sealed record Route(V1.ApiKey Key, string Model, V1.ModelPrice Price)
{
    public Provider Provider => Provider.Find(Key.Provider)!;

    public bool IsEmbedded => Key.Name == EmbeddedModel.Name;

    /// <summary>The price of a million tokens of each kind, by which routes are compared.</summary>
    public long Rate => Price.InputMicros + Price.OutputMicros;
}

/// <summary>Lists the routes of a call, in the order in which the call tries them (docs/guides/ai.md#which-key-a-call-takes).</summary>
/// <param name="keys">All keys by name.</param>
internal sealed class Router(IReadOnlyDictionary<string, V1.ApiKey> keys, PriceList prices, long nowMs)
{
    /// <summary>Bounds the attempts of one round.</summary>
    private const int MaxRoutes = 8;

    /// <summary>The key of the embedded model, before its first call has created it.</summary>
    public static V1.ApiKey Embedded => new()
    {
        Name = EmbeddedModel.Name,
        Provider = Provider.Local,
        Permissions = new() { Models = { EmbeddedModel.Name } },
    };

    /// <summary>Whether the operator has added a provider key, and has not revoked it.</summary>
    public bool HasProvider => keys.Values.Any(key => !key.IsVirtual() && key.Name != EmbeddedModel.Name && key.RevokedReason.Length == 0);

    /// <param name="defaults">The models for an order that names none.</param>
    /// <exception cref="CallRefusedException">There is no route. The reason is that of the first key that could have served.</exception>
    public IReadOnlyList<Route> Routes(CallOrder order, IReadOnlyList<string> defaults)
    {
        var own = keys.GetValueOrDefault(order.VirtualKey);
        IReadOnlyList<string> models = order.Models is { Count: > 0 } named ? named
            : order.Provider.Length > 0 ? [FindDefaultModel(order)]
            : own is not null && NamedModels(own) is { Count: > 0 } permitted ? permitted
            : defaults;
        var pool = PoolOf(own);
        var found = models.Count > 0
            ? models.SelectMany(model => Ranked(own, pool.Select(key => RouteTo(key, model))))
            : Ranked(own, Defaults(pool, isChosen: own?.ProviderKeys.Count > 0 && !own.IsAllocation()));
        var judged = found.Select(route => (Route: route, Refusal: Refusal(route, own, order))).ToList();
        List<Route> routes = [.. judged.Where(one => one.Refusal is null).Select(one => one.Route).Take(MaxRoutes)];
        return routes.Count > 0 ? routes : throw judged.Select(one => one.Refusal).FirstOrDefault() ?? ErrorReason.ModelUnknown.Because(
            $"no provider key serves {(models.Count > 0 ? string.Join(" or ", models) : "a default model")}: "
                + $"{ErrorReason.ModelUnknown.Remedy}");
    }

    /// <summary>Every model that the keys name or that the price table has for them, if an order may use it.</summary>
    public IEnumerable<Route> Served(CallOrder order)
    {
        var own = keys.GetValueOrDefault(order.VirtualKey);
        return PoolOf(own)
            .SelectMany(key => NamedModels(key).Union(prices.ModelsOf(key.Provider)).Select(model => RouteOf(key, model)))
            .Where(route => Refusal(route, own, order) is null);
    }

    private static List<string> NamedModels(V1.ApiKey key) => [.. key.Permissions.Models.Where(model => !model.EndsWith('*'))];

    /// <summary>A virtual key's own order comes first. Then the cheaper route, then the key that permits less.</summary>
    private static IEnumerable<Route> Ranked(V1.ApiKey? own, IEnumerable<Route?> routes) => routes.OfType<Route>()
        .OrderBy(route => (uint)(own?.ProviderKeys.IndexOf(route.Key.Name) ?? 0))
        .ThenBy(route => route.Rate)
        .ThenBy(route => (route.Key.Permissions.WorkerTypes.Count == 0 ? 1 : 0) + (route.Key.Permissions.Models.Count == 0 ? 1 : 0))
        .ThenBy(route => route.Key.Name, StringComparer.Ordinal);

    /// <summary>A provider's first route is to its default model.</summary>
    private string FindDefaultModel(CallOrder order) =>
        Served(order).FirstOrDefault(route => route.Key.Provider == order.Provider && !route.IsEmbedded) is { } first
            ? $"{order.Provider}/{first.Model}"
            : throw ErrorReason.ModelUnknown.Because($"no key serves the provider {order.Provider}");

    /// <summary>An allocation only prefers its provider key, so that its worker goes on when that key is used up.</summary>
    private List<V1.ApiKey> PoolOf(V1.ApiKey? own) =>
    [
        .. keys.Values.Append(Embedded).DistinctBy(key => key.Name).Where(key => !key.IsVirtual())
            .Where(key => own is null or { ProviderKeys.Count: 0 } || own.IsAllocation() || own.ProviderKeys.Contains(key.Name)),
    ];

    /// <summary>The embedded model never stands in for a real one by itself: its answers would pass for that model's.</summary>
    private IEnumerable<Route?> Defaults(List<V1.ApiKey> pool, bool isChosen) => pool
        .Where(key => isChosen || key.Name != EmbeddedModel.Name || pool.Count == 1)
        .Select(key => NamedModels(key).Concat(prices.ModelsOf(key.Provider))
            .Where(model => KeyRules.Permits(key.Permissions.Models, model)).Select(model => RouteOf(key, model)).FirstOrDefault());

    /// <summary>A key serves a model that has its provider as prefix, that its permissions name, or that has a price there.</summary>
    private Route? RouteTo(V1.ApiKey key, string wanted)
    {
        var (prefix, model) = wanted.Split('/', 2) is [var first, var rest] && Provider.Find(first) is not null
            ? (first, rest)
            : (null, wanted);
        if (key.Name == EmbeddedModel.Name && model != EmbeddedModel.Name) return null;

        // A model's own name may begin like a provider's, as openai/gpt-oss-20b does. A bare * claims no such name.
        var patterns = key.Permissions.Models
            .Where(pattern => prefix is null || pattern.Contains('/', StringComparison.Ordinal))
            .ToList();
        if (prices.HasOwnPrice(key.Provider, wanted) || (patterns.Count > 0 && KeyRules.Permits(patterns, wanted)))
            return RouteOf(key, wanted);
        return prefix == key.Provider ? RouteOf(key, model) : null;
    }

    private Route RouteOf(V1.ApiKey key, string model) =>
        new(key, model, (key.Name == EmbeddedModel.Name ? new() { Model = model } : prices.Find(key.Provider, model)) ?? new());

    private CallRefusedException? Refusal(Route route, V1.ApiKey? own, CallOrder order)
    {
        var call = order.EntryFor(route.Key, route.Model);
        var allowsUnpriced = route.Key.Permissions.AllowsUnpricedModels && (own is null || own.Permissions.AllowsUnpricedModels);
        return own?.Forbidden(call, order.Tools) ?? route.Key.Unusable(nowMs) ?? route.Key.Forbidden(call, order.Tools)
            ?? (route.Price.Model.Length > 0 || allowsUnpriced
                ? null
                : ErrorReason.ModelUnpriced.Because($"{route.Model} has no price: {ErrorReason.ModelUnpriced.Remedy}"));
    }
}
