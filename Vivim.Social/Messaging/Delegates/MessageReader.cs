using Vivim.Chain.Queries;
using Vivim.Devices;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Calls;

namespace Vivim.Social.Messaging.Delegates;

/// <inheritdoc/>
internal sealed class MessageReader(NodeMessaging messaging, IChain chain, TimeProvider clock) : IMessageReader
{
    public async Task<List<DirectLog>> ListLogs(MailboxOwner owner, CancellationToken cancellation)
    {
        List<DirectLog> logs = [];
        var request = new GetMailboxRequest();
        do
        {
            var page = await messaging.GetMailbox(owner.Reader, request, cancellation);
            logs.AddRange(page.Items
                .Where(item => item is { Kind: CircleKind.Direct, Status: not MailboxStatus.Hidden })
                .Select(item => new DirectLog(item.Circle, item.Other, long.CreateSaturating(item.Head))));
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);

        return logs;
    }

    public async Task<DirectPage> Read(MailboxOwner owner, DirectLog log, long after, CancellationToken cancellation)
    {
        var page = await messaging.ReadEntriesAfter(owner.Reader, log.Circle, ulong.CreateSaturating(after), cancellation);
        var height = chain.Blocks.Newest;
        var keys = await ListMessageKeys(owner, Did.Parse(log.Peer), cancellation);
        var recipient = new LeaflessRecipient(owner.Key, chain.Genesis.ChainId);
        List<DirectMessage> messages = [];
        foreach (var logged in page.Entries)
        {
            var entry = CircleEntry.Decode(logged.Entry);
            var sequence = long.CreateSaturating(logged.Sequence);
            if (!keys.TryGetValue((entry.Sender, entry.Key), out var isAgentsDevice))
            {
                // The key may be one that this node's chain has yet to show.
                if (entry.Body.Height > height) return new DirectPage(messages, sequence - 1, HasMore: false);
            }
            else if (recipient.Open(entry, isAgentsDevice) is (var id, { Message: { Type: not MessageType.Call } message }))
            {
                messages.Add(new($"{id}", sequence, entry.Body.Sender, ReadText(message), message.Content is { Ai.Length: > 0 }));
            }
        }

        return new DirectPage(messages, long.CreateSaturating(page.Next), page.HasMore);
    }

    private static string ReadText(SocialMessage message) =>
        string.Join('\n', [message.Content?.Text ?? "", .. message.Attachments.Select(file => $"[attachment] {file.Alt}")]).Trim();

    /// <summary>
    /// Lists the keys that may write to a conversation now, and whether each is an AI's device. A node checks only the
    /// signatures of what another operator pushes, so that operator could otherwise write in anybody's name.
    /// </summary>
    private async Task<Dictionary<(Did Person, PublicKey Key), bool>> ListMessageKeys(
        MailboxOwner owner, Did peer, CancellationToken cancellation)
    {
        Dictionary<(Did, PublicKey), bool> keys = new() { [(owner.Reader.Person, owner.Key.PublicKey)] = false };
        var found = await chain.Identities.Find(owner.Reader.Origin, peer, prove: false, cancellation);
        if (found.Value.Record is not { } record) return keys;
        keys[(peer, record.SigningKey)] = false;
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var device in found.Value.Devices.Where(device => device.UsesMessages && device.IsValidAt(found.Height + 1, nowMs)))
        {
            keys[(peer, device.Key)] = device.IsAgent;
        }

        return keys;
    }
}
