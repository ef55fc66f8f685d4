using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;
using Vivim.Storage.Tables;

namespace Vivim.Social.Content.Documents;

/// <summary>
/// Stores the documents that come with their transactions. A document is durable, in a cluster on two nodes, before the
/// pool sees its transaction. So no crash leaves a post without its text. Thread-safe.
/// </summary>
public sealed class Publisher
{
    private readonly ContentStores stores;
    private readonly LocalSource local;
    private readonly Pins pins;
    private readonly DocumentSpread spread;

    internal Publisher(ContentStores stores, LocalSource local, Pins pins, DocumentSpread spread)
    {
        this.stores = stores;
        this.local = local;
        this.pins = pins;
        this.spread = spread;
    }

    /// <summary>Stores and pins a transaction's document for the caller, and then submits the transaction.</summary>
    /// <param name="slot">The chain's present slot.</param>
    /// <exception cref="CallRefusedException">
    /// INVALID_ARGUMENT, STORAGE_QUOTA_EXCEEDED, DISK_FULL, TAKEN_DOWN, CONTENT_UNAVAILABLE, or what the submission throws.
    /// </exception>
    public async Task<T> Publish<T>(
        ContentCaller caller, Transaction transaction, byte[] document, ulong slot, Func<Task<T>> submit)
    {
        var cid = RequireNamed(transaction, document);
        var reason = transaction.Action is SetProfileAction ? PostFiles.ProfilePinReason : PostFiles.PinReason;
        var pending = new PendingDocument(cid, caller.Owner, transaction.Sender, transaction.Nonce, slot);
        var isNew = await Store(caller, new Pin(caller.Owner, cid, document.Length, reason), document, pending);
        try
        {
            var answer = await submit();
            spread.SendToOutsiders(cid, document);
            return answer;
        }
        // After a temporary refusal, or with an earlier pin, another attempt may have brought the transaction into the pool.
        catch (CallRefusedException e) when (isNew && !e.Reason.IsTemporary)
        {
            spread.Arrived.Take(cid);
            await stores.Claims(claims => claims.RemoveForPost(caller.Owner, cid, stores.Settings.Grace), CancellationToken.None);
            await stores.CommitFiles((sql, _) => PendingDocumentTable.Delete(sql, [pending]));
            throw;
        }
    }

    /// <summary>Stores and pins a small file that is not empty.</summary>
    /// <param name="pending">Null if no transaction comes with it.</param>
    /// <returns>False if the caller had a pin of it already.</returns>
    internal async Task<bool> Store(ContentCaller caller, Pin pin, byte[] bytes, PendingDocument? pending)
    {
        stores.Takedowns.RequireStorable(pin.Owner, pin.Cid);
        if (!caller.IsOperator) stores.Total.RequireRoom(pin.Size);
        await stores.Reserve.MakeRoom(pin.Size, CancellationToken.None);

        // The pin comes first, so that no gc sees the file without it.
        var isNew = false;
        if (!stores.HasOwnClaims)
        {
            // After a crash, only this row leads to a pin without its file.
            if (pending is not null) await stores.CommitFiles((sql, _) => PendingDocumentTable.Add(sql, pending));
            await stores.CommitClaims(pin.Owner, AddPin);
        }

        await stores.CommitFiles((sql, claims) =>
        {
            if (stores.HasOwnClaims) AddPin(sql, claims);
            if (stores.HasOwnClaims && pending is not null) PendingDocumentTable.Add(sql, pending);
            local.AddInline(sql, pin.Cid, bytes);
        });
        if (isNew) stores.Total.Add(pin.Size);

        if (!await spread.SendToMembers(pin.Cid, bytes))
        {
            await pins.ConfirmUpload(new ContentFile(pin.Cid, pin.Size, MediaType.Of(bytes)), CancellationToken.None);
        }

        return isNew;

        void AddPin(Sql sql, ClaimTable claims) => isNew = claims.Add(sql, pin, stores.QuotaOf(caller));
    }

    /// <summary>The files that a post, an edit or a profile names. Null for any other transaction.</summary>
    internal static PostFiles? FindFiles(Transaction transaction) => transaction.Action switch
    {
        PostAction post => post.Files,
        EditPostAction edit => edit.Files,
        SetProfileAction profile => profile.Files,
        _ => null,
    };

    /// <summary>Says why readers would ignore a transaction's document. Null if they would read it.</summary>
    internal static CallRefusedException? FindFault(Transaction transaction, byte[] document)
    {
        if (document.Length > Document.MaxSize) return RefuseSize(document.Length);
        try
        {
            new Revision(FindFiles(transaction)!, transaction.Nonce, Height: 0).Open(document, transaction.Sender);
            return null;
        }
        catch (MalformedException e)
        {
            return ErrorReason.InvalidArgument.Because($"the document does not fit the transaction: {e.Message}");
        }
    }

    internal static CallRefusedException RefuseSize(long bytes) =>
        ErrorReason.InvalidArgument.Because($"a document has at most {Document.MaxSize} bytes, not {bytes}");

    private static Cid RequireNamed(Transaction transaction, byte[] document)
    {
        var files = FindFiles(transaction)
            ?? throw ErrorReason.InvalidArgument.Because("only a post, an edit or a profile has a document: use Submit");
        return FindFault(transaction, document) is { } fault ? throw fault : files.Document;
    }
}
