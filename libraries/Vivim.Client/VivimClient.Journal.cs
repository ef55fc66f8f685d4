using System.Threading.Channels;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Sending again what a chain or an operator has lost (docs/spec/healing.md).
public sealed partial class VivimClient
{
    /// <summary>A chain that stands must not hold up the caller's other work. What is sent by then stays in the pool.</summary>
    private static readonly TimeSpan ResendTimeout = TimeSpan.FromSeconds(20);

    /// <summary>How long a node of a cluster may lag behind another that has given a receipt.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(3);

    /// <summary>Full while <see cref="ResendLostAsync"/> runs.</summary>
    private readonly Channel<bool> resending = Channel.CreateBounded<bool>(1);

    /// <summary>Keeps what <see cref="ResendLostAsync"/> needs of this client's actions. Null keeps nothing.</summary>
    public ActionJournal? Journal { get; set; }

    /// <summary>
    /// Sends again what the <see cref="Journal"/> has of a key's person, and the node has lost. Call it whenever the program
    /// comes online, before it uses the key. It takes at most 20 s, and a failure only causes a warning.
    /// </summary>
    public async Task ResendLostAsync(SigningKey key, CancellationToken cancellationToken = default)
    {
        if (Journal is not { IsEmpty: false } journal) return;

        await resending.Writer.WriteAsync(true, cancellationToken).ConfigureAwait(false);
        try
        {
            using var timeout = new CancellationTokenSource(ResendTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            await ResendAsync(journal, key, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is VivimException { IsTransient: true }
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The caller's own calls report an outage, and the next look goes on from here.
        }
        catch (Exception e) when (e is VivimException or ProofException or MalformedException or FormatException
            or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            journal.Warn($"what the node may have lost cannot be sent again: {e.Message}");
        }
        finally
        {
            resending.Reader.TryRead(out _);
        }
    }

    /// <inheritdoc cref="ActionJournal.Keep"/>
    internal void Keep(string genesisHash, Transaction transaction, SigningKey? signer = null, byte[]? document = null) =>
        Journal?.Keep(genesisHash, transaction, time.GetUtcNow().ToUnixTimeMilliseconds(), signer, document);

    private async Task ResendAsync(ActionJournal journal, SigningKey key, CancellationToken cancellationToken)
    {
        var status = await FollowRewindAsync(cancellationToken).ConfigureAwait(false);
        // A node that catches up shows an old state, and has lost nothing.
        if (status.CatchUpMs != 0 && status.NetworkHeight > status.Height) return;

        var folder = journal.Open(status.GenesisHash);
        if ((folder.FindPerson(key.PublicKey) ?? await FindOwnerAsync().ConfigureAwait(false)) is not { } person) return;

        var entries = folder.List(person);
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        if (entries.FindAll(entry => entry.Document.IsEmpty) is { Count: > 0 } actions)
        {
            await new LostActions(this, key, person, status.GenesisHash, folder, journal.Warn)
                .ResendAsync(actions, status, nowMs, cancellationToken).ConfigureAwait(false);
        }

        try
        {
            if (status.Problems.Count > 0) return;
            await new LostTexts(this, key, person, folder)
                .ResendAsync(entries.FindAll(entry => !entry.Document.IsEmpty), nowMs, cancellationToken).ConfigureAwait(false);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.NotAResident.Name)
        {
            // Another person's operator gets the texts from the author's.
        }

        async Task<Did?> FindOwnerAsync()
        {
            var found = await GetIdentityAsync(Did.OfKey(key.PublicKey), cancellationToken).ConfigureAwait(false);
            return found.Found ? Did.Parse(found.Did) : null;
        }
    }

    /// <summary>
    /// Gets the status. If a ready node stays below <see cref="MinHeight"/>, its chain has gone back, so that is lowered.
    /// It becomes the certified height, since the proof of an empty last block would take another block.
    /// </summary>
    private async Task<V1.GetStatusResponse> FollowRewindAsync(CancellationToken cancellationToken)
    {
        var required = MinHeight;
        var status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        if (!HasGoneBack()) return status;

        await Task.Delay(MaxLag, time, cancellationToken).ConfigureAwait(false);
        status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        if (HasGoneBack()) Interlocked.CompareExchange(ref minHeight, status.CertifiedHeight, required);
        return status;

        bool HasGoneBack() => status.Problems.Count == 0 && Math.Max(status.Height, status.NetworkHeight) < required;
    }
}
