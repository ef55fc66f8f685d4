using System.Security.Cryptography;
using System.Text;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Ai.Tables;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Items;

/// <summary>A response, or an item of its output, that a later request may name.</summary>
/// <param name="Owner">The virtual key that has paid for it.</param>
/// <param name="HeldBy">The provider key under which the provider has stored it. Empty if only the node has it.</param>
/// <param name="Tokens">The most that it counts for as input, apart from its images.</param>
/// <param name="Content">An item's JSON. Empty for a response.</param>
internal sealed record StoredItem(string Id, string Owner, string HeldBy, long Tokens, long Images, byte[] Content);

/// <summary>
/// Keeps the stored items of responses. The table has only a hash of each id, and the content is encrypted under the id.
/// So the database and its backups reveal no answer. Thread-safe.
/// </summary>
internal sealed class ItemStore(AiStores stores, ItemQuota quota)
{
    private const int IdsPerQuery = 50;
    private const int NonceBytes = 12, TagBytes = 16;

    public static CallRefusedException TooLarge(int maxBytes) =>
        ErrorReason.InvalidArgument.Because($"the stored items of a request have at most {maxBytes} bytes");

    /// <inheritdoc cref="ItemQuota.RequireRoom"/>
    public void RequireRoom(string owner) => quota.RequireRoom(owner);

    /// <summary>Returns once the items are durable.</summary>
    public async Task Add(IReadOnlyList<StoredItem> items, long nowMs)
    {
        if (items.Count == 0) return;
        var rows = items
            .Select(item => new ItemRow(Hash(item.Id), item.Owner, item.HeldBy, item.Tokens, item.Images, Encrypt(item)))
            .ToList();
        await stores.Run(() => stores.Items.Add(rows, nowMs), CancellationToken.None);
        quota.Add(rows);
    }

    /// <summary>Finds the known items among some ids, whoever owns them.</summary>
    /// <exception cref="CallRefusedException">
    /// INVALID_ARGUMENT: they have more than <paramref name="maxBytes"/>.
    /// </exception>
    public async Task<Dictionary<string, StoredItem>> Find(
        IEnumerable<string> ids, int maxBytes, CancellationToken cancellation)
    {
        Dictionary<string, StoredItem> found = [];
        long bytes = 0;
        foreach (var chunk in ids.Distinct().Chunk(IdsPerQuery))
        {
            var byHash = chunk.ToDictionary(Hash);
            foreach (var row in await stores.Run(() => stores.Items.Find(byHash.Keys), cancellation))
            {
                bytes += row.Content.Length;
                if (bytes > maxBytes) throw TooLarge(maxBytes);
                var id = byHash[row.IdHash];
                found[id] = new(id, row.Owner, row.HeldBy, row.Tokens, row.Images, Decrypt(id, row.Content));
            }
        }

        return found;
    }

    private static string Hash(string id) => Convert.ToHexStringLower(Derive(id, "row"u8));

    private static byte[] Derive(string id, ReadOnlySpan<byte> purpose) =>
        HMACSHA256.HashData(Encoding.UTF8.GetBytes(id), purpose);

    /// <returns>The nonce, the tag and the ciphertext.</returns>
    private static byte[] Encrypt(StoredItem item)
    {
        var box = new byte[NonceBytes + TagBytes + item.Content.Length];
        RandomNumberGenerator.Fill(box.AsSpan(0, NonceBytes));
        using var cipher = new AesGcm(Derive(item.Id, "content"u8), TagBytes);
        cipher.Encrypt(
            box.AsSpan(0, NonceBytes), item.Content, box.AsSpan(NonceBytes + TagBytes), box.AsSpan(NonceBytes, TagBytes));
        return box;
    }

    private static byte[] Decrypt(string id, byte[] box)
    {
        var content = new byte[box.Length - NonceBytes - TagBytes];
        using var cipher = new AesGcm(Derive(id, "content"u8), TagBytes);
        cipher.Decrypt(
            box.AsSpan(0, NonceBytes), box.AsSpan(NonceBytes + TagBytes), box.AsSpan(NonceBytes, TagBytes), content);
        return content;
    }
}
