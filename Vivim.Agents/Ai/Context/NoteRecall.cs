using System.Numerics.Tensors;
using System.Text;
using Microsoft.Extensions.Caching.Memory;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Ai.Stores;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Context;

/// <summary>
/// Finds notes by their meaning and their words. Vectors are only cached, so a change of the model needs no migration.
/// Thread-safe.
/// </summary>
internal sealed class NoteRecall(
    AiStores stores, Embedder embedder, TimeProvider clock, CancellationToken stopping) : IDisposable
{
    /// <summary>About 16 MB with the built-in model.</summary>
    private const int MaxCached = 10_000;

    /// <summary>A question can be a whole document, and its beginning says what it is about.</summary>
    private const int MaxQueryLength = 2_000;

    /// <summary>
    /// After a start, an owner's notes may take longer to read. The rest then counts from the next search on.
    /// </summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    private static readonly MemoryCacheEntryOptions Entry = new() { Size = 1, SlidingExpiration = TimeSpan.FromDays(1) };

    /// <summary>By a text's hash. Null for a language that the model lacks.</summary>
    private readonly MemoryCache vectors = new(new MemoryCacheOptions { SizeLimit = MaxCached });

    /// <summary>Lists an owner's notes, newest first.</summary>
    public Task<List<V1.Note>> List(string owner, CancellationToken cancellation) =>
        stores.Run(() => stores.Notes.List(owner), cancellation);

    /// <summary>Returns the notes that match a query, best first.</summary>
    public async Task<List<V1.Note>> Rank(IReadOnlyList<V1.Note> notes, string query, CancellationToken cancellation)
    {
        if (notes.Count == 0) return [];
        float[]? wanted = null;
        try
        {
            wanted = await Embed(string.Concat(query.EnumerateRunes().Take(MaxQueryLength)), cancellation);
            if (wanted is not null) await EmbedAll(notes).WaitAsync(ReadTimeout, clock, cancellation);
        }
        catch (Exception e) when (e is TimeoutException || (e as CallRefusedException)?.Reason == ErrorReason.ModelFailed)
        {
            // The words still find notes, and the embedder has logged a failure.
        }

        return NoteSearch.Rank(notes, query, note =>
            wanted is not null && vectors.Get<float[]?>(Hash(note.Text)) is { } vector
                ? TensorPrimitives.Dot(wanted, vector)
                : 0);
    }

    public void Dispose() => vectors.Dispose();

    private static Hash256 Hash(string text) => Hash256.Of(Encoding.UTF8.GetBytes(text));

    private async Task EmbedAll(IReadOnlyList<V1.Note> notes)
    {
        foreach (var note in notes)
        {
            var key = Hash(note.Text);
            if (!vectors.TryGetValue(key, out _)) vectors.Set(key, await Embed(note.Text, stopping), Entry);
        }
    }

    private async Task<float[]?> Embed(string text, CancellationToken cancellation) =>
        await embedder.Understands(text, cancellation)
            ? (await embedder.Embed(text, cuts: true, cancellation)).ComputeVector()
            : null;
}
