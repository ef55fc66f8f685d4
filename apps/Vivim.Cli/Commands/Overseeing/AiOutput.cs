using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary>How the AI commands show keys and calls.</summary>
internal static class AiOutput
{
    public static void ShowKey(this CommandContext context, V1.ApiKeyResponse answer) => context.ShowAnswer(answer, page =>
    {
        var (key, permitted) = (answer.Key ?? new(), answer.Key?.Permissions ?? new());
        page.Fields(
        [
            ("key", key.Name), ("kind", KindOf(key)), ("address", Given(key.Address)), ("state", StateOf(key)), ("limits", LimitsOf(key)),
            ("providers", Given(permitted.Providers)), ("models", Given(permitted.Models)), ("tools", Given(permitted.Tools)),
            ("worker types", Given(permitted.WorkerTypes)), ("allocation", Given(key.AllocationReason)),
            ("expires", TimeOf(key.ExpiresAtMs)), ("former secret until", TimeOf(key.OverlapEndsAtMs)),
        ]);
        if (answer.Secret.Length == 0) return;
        page.Line($"This secret is shown only once:");
        page.Line($"{answer.Secret}");
    });

    public static void ShowKeys(this CommandContext context, V1.ListApiKeysResponse answer) => context.ShowAnswer(answer, page =>
        page.Table(["key", "kind", "state", "limits"],
            answer.Keys.Select(key => (object?[])[key.Name, KindOf(key), StateOf(key), LimitsOf(key)])));

    public static void Calls(this Page page, IEnumerable<V1.AiCall> calls) => page.Table(
        ["call", "time", "key", "model", "phase", "cost", "note"],
        calls.Select(call => (object?[])
        [
            call.Id, UtcTime.Of(call.AtMs)[..^4], call.VirtualKey.Length > 0 ? $"{call.VirtualKey} > {call.ProviderKey}" : call.ProviderKey,
            call.Model,
            KebabCase.Of($"{call.Phase}"), CostOf(call),
            call.Fallback.Length > 0 ? $"{call.Reason} after {call.Fallback}".Trim() : call.Reason,
        ]));

    public static string CostOf(V1.AiCall call) => call.Phase is V1.AiCallPhase.Started or V1.AiCallPhase.InDoubt
        ? $"up to {AiAmounts.Dollars(call.ReservedMicros)}"
        : AiAmounts.Dollars(call.CostMicros);

    private static string KindOf(V1.ApiKey key) => key.Provider.Length > 0
        ? key.Provider
        : $"virtual, on {Given(key.ProviderKeys) ?? "all provider keys"}";

    private static string StateOf(V1.ApiKey key) => key.RevokedReason.Length > 0 ? $"revoked: {key.RevokedReason}"
        : key.LockedReason.Length > 0 ? $"locked: {key.LockedReason}"
        : key.ExpiresAtMs > 0 && key.ExpiresAtMs <= TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() ? "expired"
        : "active";

    private static string[] LimitsOf(V1.ApiKey key) =>
        [.. key.Allowances.Select(AiAmounts.Describe).OfType<string>().DefaultIfEmpty("none")];

    private static string? TimeOf(long ms) => ms == 0 ? null : UtcTime.Of(ms);

    private static string? Given(params IEnumerable<string> texts) => string.Join(", ", texts) is { Length: > 0 } text ? text : null;
}
