using System.Collections.Concurrent;
using Vivim.Agents.Accounts;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Content;
using Vivim.Social.Messaging.Calls;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Presence;

/// <summary>
/// Registers agents, and gives each the profile of its definition. It stores no progress: a profile's document follows
/// from its text and nonce, so the chain tells what is left to do. Thread-safe.
/// </summary>
internal sealed class ProfilePublisher(
    IChain chain, IPostFileStore files, IMessaging messaging, AgentStore store, AgentKeys keys, TimeProvider clock,
    CancellationToken stopping)
{
    private const string Caller = "agents";

    private readonly DurableSender sender = new(chain, store);
    private readonly Lock gate = new();

    /// <summary>By agent, this node's last attempt. One that has succeeded stands until the definition changes.</summary>
    private readonly Dictionary<string, Attempt> attempts = [];

    private readonly ConcurrentDictionary<string, string> failures = new();

    /// <summary>Whether an agent has a profile. One that only serves the node needs none.</summary>
    public static bool IsPublic(AgentDefinition agent) =>
        agent.WakesOn.Notifications.Count > 0 || agent.WakesOn.HasMessages || agent.Tools.Intersect(SocialToolNames.All).Any();

    /// <summary>Completes when the chain has the agent's profile. Callers share one attempt, which outlives them.</summary>
    /// <exception cref="CallRefusedException">The chain or the store cannot take it now.</exception>
    public Task Publish(AgentDefinition agent, CancellationToken cancellation)
    {
        lock (gate)
        {
            var last = attempts.GetValueOrDefault(agent.Name);
            var wanted = last is not null && last.Agent.Revision >= agent.Revision ? last.Agent : agent;
            if (last is null || last.Agent.Revision < wanted.Revision || last.Done.IsFaulted)
            {
                attempts[agent.Name] = new Attempt(wanted, Task.Run(() => Run(wanted, last?.Done), stopping));
            }

            return attempts[agent.Name].Done.WaitAsync(cancellation);
        }
    }

    /// <summary>Publishes the missing profiles of agents that were ever started, except in an emergency stop.</summary>
    public async Task CatchUp(IEnumerable<AgentDefinition> agents, CancellationToken cancellation)
    {
        var due = await store.Read(
            tables => tables.Agents.ReadStop().Stopped
                ? []
                : agents.Where(agent => IsPublic(agent) && tables.Keys.Find(agent.Name) is not null).ToList(),
            cancellation);
        try
        {
            await Task.WhenAll(due.Select(agent => Publish(agent, cancellation)));
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.UnknownAction)
        {
            // Rules-version 1 has no profiles. That is the chain's choice, and no outage.
        }
    }

    /// <summary>Returns why the chain lacks a started agent's profile, or null if it has it.</summary>
    public async Task<string?> FindDelay(AgentDefinition agent, Did did, CancellationToken cancellation)
    {
        try
        {
            if (await FindRevision(did, cancellation) is { } revision && Shows(revision, agent, did)) return null;
            await new ChainAccount(chain, await keys.Open(agent.Name, cancellation), clock).ReadSystemState(cancellation);
            return failures.GetValueOrDefault(agent.Name, "no block has it yet");
        }
        catch (CallRefusedException e)
        {
            return e.Message;
        }
    }

    /// <summary>It has no salt, which only keeps a deleted text from being guessed.</summary>
    private static byte[] CreateDocument(AgentDefinition agent, Did did, ulong nonce)
    {
        var about = $"This account is an AI agent.\n{agent.About}".TrimEnd();
        return new Document(did, nonce, Salt: default, about, Language: "", Captions: []) { Name = agent.DisplayName, IsAgent = true }
            .ToBytes();
    }

    private static bool Shows(Revision revision, AgentDefinition agent, Did did) =>
        revision.Files.Document == Cid.Of(CidCodec.Raw, CreateDocument(agent, did, revision.Nonce));

    private async Task Run(AgentDefinition agent, Task? earlier)
    {
        // An older definition's profile must not land after this one.
        if (earlier is not null) await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            await Reconcile(agent, new ChainAccount(chain, await keys.Open(agent.Name, stopping), clock));
            failures.TryRemove(agent.Name, out _);
        }
        catch (Exception e) when (e is CallRefusedException or NothingDoneException)
        {
            failures[agent.Name] = e.Message;
            var reason = ((e as CallRefusedException) ?? (e.InnerException as CallRefusedException))?.Reason;
            throw (reason ?? ErrorReason.ToolFailed).Because($"the agent {agent.Name} gets no profile: {e.Message}");
        }
    }

    private async Task Reconcile(AgentDefinition agent, ChainAccount account)
    {
        var did = account.Did;
        await account.EnsureRegistered(stopping);
        if (agent.WakesOn.HasMessages || agent.WakesOn.Notifications.Contains(V1.NotificationKind.FriendRequest)
            || agent.Tools.Contains(SocialToolNames.SendFriendRequest))
        {
            await NameMailbox(account);
        }

        var former = await FindRevision(did, stopping);
        var current = former;
        if (current is null || !Shows(current, agent, did))
        {
            // Nodes that do this at once share the key, and so the transaction.
            var key = $"profile/{Cid.Of(CidCodec.Raw, CreateDocument(agent, did, former?.Nonce + 1 ?? 0))}";
            var sent = await sender.Send(account, key, new ChainAction(nonce => CreateAction(agent, did, nonce)), stopping);
            if (sent.Code != ReceiptCode.Ok) throw sent.ToFailure();
            current = await FindRevision(did, stopping);
            if (former is not null) await files.Release(did, former.Files.Document, stopping);
        }

        // A restore may have lost the document.
        if (current is not null && Shows(current, agent, did) && !await files.IsPinned(did, current.Files.Document, stopping))
        {
            await files.Store(did, CreateDocument(agent, did, current.Nonce), stopping);
        }
    }

    /// <summary>Other operators pass a message or a friend request on to its addressee's mailbox.</summary>
    private async Task NameMailbox(ChainAccount account)
    {
        var home = await messaging.GetHome(stopping);
        var identity = await chain.Identities.Find(Caller, account.Did, prove: false, stopping);
        if (MailboxEndpoint.Find(identity.Value.Endpoints) == home) return;
        var endpoint = new ServiceEndpoint(MailboxEndpoint.Type, home).ToMessage();
        await account.Execute(new V1.TransactionBody { SetEndpoints = new() { Endpoints = { endpoint } } }, stopping);
    }

    private async Task<V1.TransactionBody> CreateAction(AgentDefinition agent, Did did, ulong nonce)
    {
        var document = await files.Store(did, CreateDocument(agent, did, nonce), stopping);
        return new V1.TransactionBody { SetProfile = new() { Files = new PostFiles(document, []).ToMessage() } };
    }

    private async Task<Revision?> FindRevision(Did did, CancellationToken cancellation) =>
        (await chain.State.Get(Caller, [SocialKey.Profile(did)], cancellation)).Value[0] is { } bytes
            ? Revision.FromBytes(bytes)
            : null;

    private sealed record Attempt(AgentDefinition Agent, Task Done);
}
