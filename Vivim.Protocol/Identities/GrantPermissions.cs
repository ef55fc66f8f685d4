namespace Vivim.Protocol.Identities;

/// <summary>
/// What the device of a grant must be permitted (docs/spec/grants.md). The owner's client derives this from the tools
/// that the owner has named, so a node cannot obtain more.
/// </summary>
public static class GrantPermissions
{
    private static readonly Dictionary<string, Permission> ByTool = new(StringComparer.Ordinal)
    {
        ["create_post"] = Permission.Post,
        ["delete_post"] = Permission.Post,
        ["follow"] = Permission.Follow,
        ["send_friend_request"] = Permission.Friend,
    };

    private static readonly string[] MessageTools = ["send_message", "create_circle", "manage_circle"];

    /// <summary>Returns the purpose of the device. Only a grant that needs it takes part in private messages.</summary>
    public static string DerivePurpose(IEnumerable<string> tools) =>
        tools.Intersect(MessageTools).Any() ? Device.AgentMessagesPurpose : Device.AgentPurpose;

    /// <summary>Returns the permissions for some tools, ascending. A device needs one, so a reader's is Token.</summary>
    public static IReadOnlyList<Permission> Derive(IEnumerable<string> tools) =>
        [.. tools.Where(ByTool.ContainsKey).Select(tool => ByTool[tool]).DefaultIfEmpty(Permission.Token).Distinct().Order()];
}
