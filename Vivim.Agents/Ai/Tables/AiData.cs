using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;

namespace Vivim.Agents.Ai.Tables;

/// <summary>The AI tables, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class AiData
{
    public static readonly Schema Schema = new(
        new Migration(1, KeyTable.Schema + CallTable.Schema + BatchTable.Schema + JobTable.Schema + NoteTable.Schema),
        new Migration(2, RestoreTable.Schema) { IsAdditive = true },
        new Migration(3, ItemTable.Schema) { IsAdditive = true },
        new Migration(4, ToolServerTable.Schema) { IsAdditive = true });

    /// <summary>Jobs stay out: they hold prompts, and their tasks are in no backup.</summary>
    public static readonly PartTables Tables = new(
        "ai", Schema, mainTable: "ai_key", ["ai_key", "ai_call", "ai_batch", "ai_note", "ai_item", "ai_tool_server"])
    {
        Bound = "ai.keep-calls-days, ai.keep-items-days, ai.total-item-bytes",
        LastResort = "go on without the API keys, their log, the tool servers and the notes",
        ErasesDeleted = true,
    };
}
