using System.Text;
using System.Text.Json;
using Json.Schema;
using Vivim.Agents.Ai.Tools;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>
/// Which of a server's tools may be used. A description steers the model that reads it, so an approval holds only for the
/// description and the schemas that the operator has seen. What a server says of a tool's effect counts for nothing.
/// </summary>
internal static class ApprovalCore
{
    /// <summary>The most bytes of a tool's description and schemas together. They go into every prompt.</summary>
    private const int MaxDefinitionBytes = 32 << 10;

    private const int MaxApprovedTools = 100;

    /// <summary>Describes a tool as its server shows it.</summary>
    public static ServerTool Describe(
        string server, string ownName, string description, JsonElement arguments, JsonElement? result)
    {
        var tool = new ServerTool
        {
            Name = ServerToolName.Create(server, ownName),
            OwnName = ownName,
            Description = description,
            ArgumentsSchema = JsonSerializer.Serialize(arguments),
            ResultSchema = result is null ? "" : JsonSerializer.Serialize(result),
            State = ServerToolState.Unapproved,
        };
        var hashed = new CanonicalWriter();
        foreach (var part in (string[])[ownName, description, tool.ArgumentsSchema, tool.ResultSchema])
        {
            hashed.Bytes(Encoding.UTF8.GetBytes(part));
        }

        tool.Hash = $"{Hash256.Of(hashed.Written)}";
        return tool;
    }

    /// <summary>Joins the approved tools with those that the server shows, and gives each its state.</summary>
    /// <param name="shown">Null before the server's first answer. The approvals stand then, since each call checks anew.</param>
    public static List<ServerTool> Compare(IList<ServerTool> approved, IReadOnlyList<ServerTool>? shown)
    {
        if (shown is null) return [.. approved];
        var gone = approved
            .Where(tool => !shown.Any(other => other.OwnName == tool.OwnName))
            .Select(tool => new ServerTool(tool) { State = ServerToolState.Gone });
        return [.. shown.Select(Judge).Concat(gone).OrderBy(tool => tool.Name, StringComparer.Ordinal)];

        ServerTool Judge(ServerTool tool) => approved.FirstOrDefault(other => other.OwnName == tool.OwnName) switch
        {
            null => tool,
            var same when same.Hash == tool.Hash => same,
            var former => new ServerTool(tool) { State = ServerToolState.Changed, Approval = former.Approval },
        };
    }

    /// <summary>Finds the shown tool that an operator approves.</summary>
    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN: the server shows something else by now.</exception>
    public static ServerTool RequireShown(IReadOnlyList<ServerTool> shown, string name, string hash)
    {
        var named = shown.Where(tool => tool.Name == name).ToList();
        return named.Find(tool => tool.Hash == hash) ?? throw ErrorReason.ToolForbidden.Because(named.Count == 0
            ? $"the server shows no tool {PrintableText.Of(name, Tool.MaxNameLength)}"
            : $"the server now shows {name} with another hash: read it again");
    }

    /// <summary>Adds a tool to a server's approved ones, in the place of its former approval.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT or AI_LIMITED.</exception>
    public static void Approve(ToolServer server, ServerTool tool, ServerToolApproval approval)
    {
        if (approval.Effect is not (ToolEffect.None or ToolEffect.Compensable or ToolEffect.Irreversible))
        {
            throw ErrorReason.InvalidArgument.Because("a server's tool has no undo: its effect is none, compensable or irreversible");
        }

        if (approval is { IsForAssistants: true, Effect: not ToolEffect.None })
        {
            throw ErrorReason.InvalidArgument.Because("people's assistants get only tools whose effect is none");
        }

        RequireUsable(tool);
        if (server.Tools.FirstOrDefault(other => other.Name == tool.Name) is { } former)
        {
            if (former.OwnName != tool.OwnName)
            {
                throw ErrorReason.InvalidArgument.Because(
                    $"the server's tool {PrintableText.Of(former.OwnName, 200)} already has the name {tool.Name}");
            }

            server.Tools.Remove(former);
        }

        if (server.Tools.Count >= MaxApprovedTools)
        {
            throw ErrorReason.AiLimited.Because($"a server has at most {MaxApprovedTools} approved tools");
        }

        server.Tools.Add(new ServerTool(tool) { State = ServerToolState.Approved, Approval = approval });
    }

    private static void RequireUsable(ServerTool tool)
    {
        if (tool.CalculateSize() > MaxDefinitionBytes)
        {
            throw ErrorReason.InvalidArgument.Because(
                $"the description and the schemas of {tool.Name} have more than {MaxDefinitionBytes} bytes");
        }

        try
        {
            var schema = JsonElement.Parse(tool.ArgumentsSchema);
            SchemaReferences.Check(schema);
            ToolJson.Compile(schema);
        }
        catch (Exception e) when (e is JsonSchemaException or ArgumentException or InvalidOperationException or FormatException)
        {
            throw ErrorReason.InvalidArgument.Because(
                $"the schema of the arguments of {tool.Name} cannot be used: {PrintableText.Of(e.Message, 300)}");
        }
    }
}
