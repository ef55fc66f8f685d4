using Vivim.Actors.Peers;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Providers;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Keys;

/// <summary>
/// Checks what an operator says of a key. Every method throws <see cref="CallRefusedException"/>, mostly INVALID_ARGUMENT.
/// </summary>
internal static class KeyForm
{
    public const int MaxNameLength = 48;

    private const int MaxItems = 32, MaxSecretLength = 1_000, MaxAddressLength = 300;

    public static void Require(bool holds, string otherwise)
    {
        if (!holds) throw ErrorReason.InvalidArgument.Because(otherwise);
    }

    public static string Name(string name)
    {
        Require(ChosenName.IsValid(name, MaxNameLength) && char.IsAsciiLetterOrDigit(name[0]),
            $"a key's name has {ChosenName.FormOf(MaxNameLength)}, and begins with a letter or digit");
        return name;
    }

    /// <summary>Copies the fields that an operator may set.</summary>
    public static V1.ApiKey Key(V1.ApiKey given)
    {
        var permitted = given.Permissions ?? new();
        IList<string>[] lists = [given.ProviderKeys, permitted.Providers, permitted.Models, permitted.Tools, permitted.WorkerTypes];
        Require(lists.All(list => list.Count <= MaxItems && list.All(item => item == "*" || CallOrder.IsModel(item.TrimEnd('*')))),
            $"a list has at most {MaxItems} names of letters, digits, '-', '_', '.', ':' or '/'; a name may end with '*'");
        Require(given.IsVirtual() ? given.Address.Length == 0 : given.ProviderKeys.Count == 0,
            "a provider key has an address, and a virtual key has provider keys");
        Require(given.ExpiresAtMs is >= 0 and < 100_000_000_000_000, "the expiry is a time in Unix milliseconds");
        return new()
        {
            Name = Name(given.Name),
            Provider = given.Provider,
            Address = given.IsVirtual() ? "" : Address(given),
            AllowsPrivateAddress = given.AllowsPrivateAddress,
            ProviderKeys = { given.ProviderKeys.Distinct() },
            Permissions = permitted,
            Allowances = { Limits(given.Allowances) },
            ExpiresAtMs = given.ExpiresAtMs,
        };
    }

    public static IList<V1.Allowance> Limits(IList<V1.Allowance> limits)
    {
        Require(limits.All(one => one.Meter != V1.ApiKeyMeter.Unspecified && Enum.IsDefined(one.Meter)), "each limit names its meter");
        Require(limits.All(one => one.Limit is >= 0 and <= Allowances.MaxAmount), $"a limit is 0 to {Allowances.MaxAmount}");
        return limits;
    }

    /// <summary>A secret goes into a header, so it is printable ASCII. No message quotes it.</summary>
    public static void Secret(V1.ApiKey key, string secret)
    {
        if (key.IsVirtual()) Require(secret.Length == 0, "the node makes the secret of a virtual key");
        else Require(secret.Length > 0 || !Provider.Find(key.Provider)!.NeedsSecret, $"{key.Provider} needs a secret");
        Require(secret.Length <= MaxSecretLength && secret.All(c => c is > ' ' and <= '~'),
            $"a secret has at most {MaxSecretLength} printable ASCII characters, and no space");
    }

    /// <summary>Refuses an address that is plainly private, or lacks TLS. A name is checked when it is dialled.</summary>
    public static void RequirePermitted(Uri address, bool allowsPrivateAddress)
    {
        var isPrivate = address.IsLoopback
            || (System.Net.IPAddress.TryParse(address.DnsSafeHost, out var ip) && !PublicNetwork.Contains(ip));
        if (allowsPrivateAddress || (address.Scheme == "https" && !isPrivate)) return;
        throw ErrorReason.ProviderAddressForbidden.Because(
            $"{address} is private or lacks TLS: {ErrorReason.ProviderAddressForbidden.Remedy}");
    }

    private static string Address(V1.ApiKey key)
    {
        var provider = Provider.Find(key.Provider)
            ?? throw ErrorReason.InvalidArgument.Because($"the providers are {string.Join(", ", Provider.All.Select(one => one.Name))}");
        var text = key.Address.Length > 0 ? key.Address : provider.Address;
        if (text.Length > MaxAddressLength || !HostName.TryParseUrl(text, out var address)
            || address is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" })
            throw ErrorReason.InvalidArgument.Because("give the server's base address, such as https://host/v1, without user or query");
        RequirePermitted(address, key.AllowsPrivateAddress);
        return address.AbsoluteUri.TrimEnd('/');
    }
}
