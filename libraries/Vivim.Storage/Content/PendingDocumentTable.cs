using System.Data;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Content;

/// <summary>A document that has come with a transaction whose outcome the node has not looked up yet.</summary>
/// <param name="Owner">Who has the pin.</param>
/// <param name="Author">The sender of the transaction.</param>
/// <param name="Slot">The chain's slot when the document came.</param>
public sealed record PendingDocument(Cid Cid, string Owner, Did Author, ulong Nonce, ulong Slot);

/// <summary>The pending documents of one node.</summary>
public static class PendingDocumentTable
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS pending_document (
          cid TEXT NOT NULL, owner TEXT NOT NULL, author TEXT NOT NULL, nonce INTEGER NOT NULL, slot INTEGER NOT NULL,
          PRIMARY KEY (cid, owner)) WITHOUT ROWID;
        """;

    /// <summary>Adds a document, or renews it.</summary>
    public static void Add(Sql sql, PendingDocument document) => sql.Execute(
        "REPLACE INTO pending_document (cid, owner, author, nonce, slot) VALUES (@p0, @p1, @p2, @p3, @p4)",
        $"{document.Cid}", document.Owner, $"{document.Author}", (long)document.Nonce, (long)document.Slot);

    /// <summary>Lists documents in the order of their CIDs.</summary>
    /// <param name="after">The last document of the previous page, or null.</param>
    public static List<PendingDocument> List(Sql sql, PendingDocument? after, int limit) => sql.Query(
        """
        SELECT cid, owner, author, nonce, slot FROM pending_document WHERE (cid, owner) > (@p0, @p1)
        ORDER BY cid, owner LIMIT @p2
        """,
        row => new PendingDocument(
            Cid.Parse(row.GetString("cid")),
            row.GetString("owner"),
            Did.Parse(row.GetString("author")),
            (ulong)row.GetInt64("nonce"),
            (ulong)row.GetInt64("slot")),
        $"{after?.Cid}", after?.Owner ?? "", limit);

    /// <summary>Deletes the documents that have not been renewed since they were listed.</summary>
    public static void Delete(Sql sql, IEnumerable<PendingDocument> documents) => sql.ExecuteEach(
        "DELETE FROM pending_document WHERE cid = @p0 AND owner = @p1 AND slot = @p2",
        documents.Select(document => new object[] { $"{document.Cid}", document.Owner, (long)document.Slot }));
}
