using System.Collections.Concurrent;
using System.Security.Cryptography;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Persistence;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Runtime;

/// <summary>The agents' signing keys. The master key seals them, so any node of the cluster can host any agent.</summary>
internal sealed class AgentKeys(AgentStore store, MasterKeys masterKeys, KeyLedger apiKeys) : IDisposable
{
    /// <summary>The key that signs the log's anchors. No agent can have this name.</summary>
    public const string LogKey = "(decision log)";

    private readonly ConcurrentDictionary<string, SigningKey> opened = new();

    /// <summary>Returns an agent's DID, or null before its first start.</summary>
    public static Did? FindDid(AgentTables tables, string name) =>
        tables.Keys.Find(name) is { } key ? ChainAccount.DeriveDid(key.PublicKey) : null;

    /// <summary>Creates an agent's key and the log's, unless they exist.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    public async Task EnsureCreated(string agent, CancellationToken cancellation)
    {
        await EnsureLogKey(cancellation);
        await store.Write(tables =>
        {
            if (tables.Keys.Find(agent) is null) tables.Keys.Save(Generate(agent));
        });
    }

    /// <summary>Creates the log's key, and before it the master key, unless they exist.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    public async Task EnsureLogKey(CancellationToken cancellation)
    {
        if (await store.Read(tables => tables.Keys.Find(LogKey), cancellation) is not null) return;
        var hasSealedApiKey = (await apiKeys.Keys(cancellation)).Values.Any(
            key => key.Current is { MasterKeyId.Length: > 0 });
        await store.Write(tables =>
        {
            if (tables.Keys.Find(LogKey) is not null) return;

            // Once anything is sealed, a new master key would hide that the real one is missing.
            if (!hasSealedApiKey) masterKeys.CreateIfNone();
            tables.Keys.Save(Generate(LogKey));
        });
    }

    /// <summary>Unseals a key, which the caller must not dispose.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE or AGENT_UNKNOWN.</exception>
    public async Task<SigningKey> Open(string name, CancellationToken cancellation)
    {
        if (opened.TryGetValue(name, out var known)) return known;
        var stored = await store.Read(tables => tables.Keys.Find(name), cancellation)
            ?? throw ErrorReason.AgentUnknown.Because($"the agent {name} has never been started");
        return opened.GetOrAdd(name, _ => Unseal(stored));
    }

    /// <summary>Unseals a key that must not stay in memory. The caller disposes it.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    public SigningKey Unseal(SealedKey stored) =>
        new(Convert.FromHexString(masterKeys.Open(CreateBinding(stored.Name, stored.PublicKey), stored.Seed)));

    /// <summary>Generates a key, which the caller saves.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    public SealedKey Generate(string name)
    {
        var seed = RandomNumberGenerator.GetBytes(SigningKey.SeedSize);
        using var key = new SigningKey(seed);
        return new SealedKey(
            name, key.PublicKey, masterKeys.Seal(CreateBinding(name, key.PublicKey), Convert.ToHexString(seed)));
    }

    /// <summary>Seals all keys under the first master key, or none.</summary>
    public Task Reseal() => store.Write(tables =>
    {
        foreach (var key in tables.Keys.List())
        {
            tables.Keys.Save(key with { Seed = masterKeys.Reseal(CreateBinding(key.Name, key.PublicKey), key.Seed) });
        }
    });

    public void Dispose()
    {
        foreach (var key in opened.Values) key.Dispose();
    }

    /// <summary>No provider is called "agent", so an envelope that is moved into an API key's row does not open.</summary>
    private static V1.ApiKey CreateBinding(string name, PublicKey key) =>
        new() { Name = name, Provider = "agent", Address = $"{key}" };
}
