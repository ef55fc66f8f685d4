using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim keys</c>: the API keys for AI providers, for operators. <c>vivim key</c> is for a user's own signing keys.</summary>
internal static class ApiKeyCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The key's name" };

    private static readonly Option<V1.Allowance[]> Limits = new("--budget", "--limit")
    {
        Description = AiAmounts.LimitForms,
        HelpName = "LIMIT",
        CustomParser = AiAmounts.ReadLimits,
    };

    private static readonly Option<string[]> Models = new("--model") { Description = "Permit only these models; a name may end with *" };
    private static readonly Option<string[]> Tools = new("--tool") { Description = "Permit only these tools" };
    private static readonly Option<TimeSpan?> Expiry = AiAmounts.Duration("--expires-in", "How long the key works");
    private static readonly Option<bool> Unpriced =
        new("--allow-unpriced") { Description = "Permit models without a price, which no budget bounds" };

    public static Command Build(CommandRunner vivim) => new("keys", "API keys for AI providers, with their budgets, for operators")
    {
        Add(vivim),
        Create(vivim),
        vivim.OperateKeys(
            new("list", "List the keys"), async (keys, context, token) => context.ShowKeys(await keys.ListApiKeysAsync(new(), token))),
        Change(vivim, new("show", "Show a key, and what is left of its limits") { Name }, Show),
        Rotate(vivim),
        Revoke(vivim),
        Budget(vivim),
        Change(vivim, new("unlock", "Unlock a key, such as a restored one, and charge what its ledger had lost") { Name },
            (keys, given, token) => keys.UnlockApiKeyAsync(new() { Name = given.GetRequiredValue(Name) }, token)),
        vivim.OperateKeys(new("reseal", "Seal the providers' and the agents' keys under the first master key"),
            async (keys, context, token) => context.ShowKeys(await keys.ResealAsync(new(), token))),
        CostCommands.Report(vivim),
        CostCommands.Settle(vivim),
        CostCommands.Prices(vivim),
        Allocate(vivim),
        CostCommands.Optimize(vivim),
    };

    private static Command Change(
        CommandRunner vivim, Command command, Func<ApiKeyOperator, ParseResult, CancellationToken, Task<V1.ApiKeyResponse>> change) =>
        vivim.OperateKeys(command, async (keys, context, token) => context.ShowKey(await change(keys, context.Arguments, token)));

    private static Command Add(CommandRunner vivim)
    {
        var provider = new Argument<string>("PROVIDER") { Description = "Who serves the models" }
            .AcceptOnlyFromAmong("openai", "anthropic", "google", "mistral", "ollama", "local");
        var name = new Option<string?>("--name") { Description = "The key's name; by default the provider's" };
        var address = new Option<string?>("--address") { Description = "The server's base address, if it is not the provider's usual one" };
        var isPrivate = new Option<bool>("--allow-private-address") { Description = "Allow loopback, a private network, and plain HTTP" };
        var workers = new Option<string[]>("--worker-type") { Description = "Permit only these worker types, and no virtual key's holder" };
        var command = new Command("add", "Add a provider's key")
        {
            provider, name, SecretOptions.FromEnvironment, SecretOptions.FromFile,
            Limits, Models, Tools, workers, Expiry, Unpriced, address, isPrivate,
        };
        return Change(vivim, command, (keys, given, token) =>
        {
            var key = KeyOf(given, given.GetValue(name) ?? given.GetRequiredValue(provider));
            (key.Provider, key.Address) = (given.GetRequiredValue(provider), given.GetValue(address) ?? "");
            key.AllowsPrivateAddress = given.GetValue(isPrivate);
            key.Permissions.WorkerTypes.Add(given.GetValue(workers) ?? []);
            return keys.CreateApiKeyAsync(new() { Key = key, Secret = SecretOptions.Read(given) }, token);
        });
    }

    private static Command Create(CommandRunner vivim)
    {
        var on = new Option<string[]>(
            "--on")
        { Description = "The provider keys, in the order of fallback; by default all", HelpName = "KEY" };
        var providers = new Option<string[]>("--provider") { Description = "Permit only these providers" };
        var command = new Command("create", "Create a virtual key, for a program that speaks OpenAI's protocol")
        {
            Name, on, Limits, providers, Models, Tools, Expiry, Unpriced,
        };
        return Change(vivim, command, (keys, given, token) =>
        {
            var key = KeyOf(given, given.GetRequiredValue(Name));
            key.ProviderKeys.Add(given.GetValue(on) ?? []);
            key.Permissions.Providers.Add(given.GetValue(providers) ?? []);
            return keys.CreateApiKeyAsync(new() { Key = key }, token);
        });
    }

    private static async Task<V1.ApiKeyResponse> Show(ApiKeyOperator keys, ParseResult given, CancellationToken token) => new()
    {
        Key = (await keys.ListApiKeysAsync(new(), token)).Keys.FirstOrDefault(key => key.Name == given.GetValue(Name))
            ?? throw new CommandFailedException(
                "API_KEY_UNKNOWN", $"there is no key {given.GetValue(Name)}: vivim keys list shows the keys"),
    };

    private static Command Rotate(CommandRunner vivim)
    {
        var overlap = AiAmounts.Duration("--overlap", "How long the former secret still works; by default not at all");
        var command = new Command("rotate", "Replace a key's secret")
        {
            Name, SecretOptions.FromEnvironment, SecretOptions.FromFile, overlap,
        };
        return Change(vivim, command, (keys, given, token) =>
        {
            var overlapMs = (ulong)(given.GetValue(overlap)?.TotalMilliseconds ?? 0);
            return keys.RotateApiKeyAsync(
                new() { Name = given.GetRequiredValue(Name), Secret = SecretOptions.Read(given), OverlapMs = overlapMs }, token);
        });
    }

    private static Command Revoke(CommandRunner vivim)
    {
        var reason = new Option<string>("--reason") { Description = "Why; the key's holder sees this", Required = true };
        return Change(vivim, new("revoke", "End a key for good") { Name, reason }, (keys, given, token) =>
            keys.RevokeApiKeyAsync(new() { Name = given.GetRequiredValue(Name), Reason = given.GetRequiredValue(reason) }, token));
    }

    private static Command Budget(CommandRunner vivim)
    {
        var limits = new Argument<V1.Allowance[]>("LIMIT")
        {
            Description = AiAmounts.LimitForms,
            Arity = ArgumentArity.OneOrMore,
            CustomParser = AiAmounts.ReadLimits,
        };
        return Change(vivim, new("budget", "Set budgets and rate limits") { Name, limits }, (keys, given, token) =>
            keys.SetLimitsAsync(new() { Name = given.GetRequiredValue(Name), Allowances = { given.GetRequiredValue(limits) } }, token));
    }

    private static Command Allocate(CommandRunner vivim)
    {
        var type = new Argument<string>("WORKER-TYPE") { Description = "assistant (for 'vivim ai ask'), chat, or an agent's name" };
        var model = new Option<string?>("--model") { Description = "The one model that the workers may use; by default the cheapest" };
        return Change(vivim, new("allocate", "Give a caller of models the least key that does its job") { type, model }, (keys, given, token) =>
            keys.AllocateApiKeyAsync(new() { WorkerType = given.GetRequiredValue(type), Model = given.GetValue(model) ?? "" }, token));
    }

    private static V1.ApiKey KeyOf(ParseResult given, string name) => new()
    {
        Name = name,
        Allowances = { given.GetValue(Limits) ?? [] },
        ExpiresAtMs = (TimeProvider.System.GetUtcNow() + given.GetValue(Expiry))?.ToUnixTimeMilliseconds() ?? 0,
        Permissions = new()
        {
            Models = { given.GetValue(Models) ?? [] },
            Tools = { given.GetValue(Tools) ?? [] },
            AllowsUnpricedModels = given.GetValue(Unpriced),
        },
    };
}
