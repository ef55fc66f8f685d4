using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Content;

/// <summary>
/// A node's file <c>content.db</c>: the index of its files, its small files, its uploads and, without a cluster, pins and preferences.
/// </summary>
public sealed class ContentDatabase(string path) : FileDatabase(path, Schema)
{
    /// <summary>The tables that a cluster's nodes keep in their shared database instead.</summary>
    public static readonly SharedSchema SharedSchema = new(
        "claim",
        new Schema(
            new Migration(1, ClaimTable.Schema + PreferenceTable.Schema),
            new Migration(2, PreferenceTable.ChangeSchema)));

    /// <summary>The tables of the file.</summary>
    public static readonly Schema Schema = new(new Migration(1, $"""
        CREATE TABLE IF NOT EXISTS file (
          cid TEXT PRIMARY KEY, size INTEGER NOT NULL, media_type TEXT NOT NULL, is_damaged INTEGER NOT NULL, is_inline INTEGER NOT NULL,
          leaves BLOB NOT NULL, checksums BLOB NOT NULL, bytes BLOB NOT NULL);
        CREATE TABLE IF NOT EXISTS block (cid TEXT NOT NULL, file TEXT NOT NULL, PRIMARY KEY (cid, file)) WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS block_by_file ON block (file);
        CREATE TABLE IF NOT EXISTS upload (
          id TEXT PRIMARY KEY, owner TEXT NOT NULL, size INTEGER NOT NULL, expires_at_ms INTEGER NOT NULL, origin TEXT NOT NULL,
          reason TEXT NOT NULL, metadata TEXT NOT NULL, concat TEXT NOT NULL, cid TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS upload_by_owner ON upload (owner);
        CREATE INDEX IF NOT EXISTS upload_by_origin ON upload (origin);
        {ClaimTable.Schema}
        {PreferenceTable.Schema}
        """),
        new Migration(2, PreferenceTable.ChangeSchema),
        new Migration(3, $"""
        DROP INDEX IF EXISTS upload_by_origin;
        CREATE INDEX IF NOT EXISTS open_upload ON upload (expires_at_ms) WHERE cid = '';
        {PendingDocumentTable.Schema}
        """));
}
