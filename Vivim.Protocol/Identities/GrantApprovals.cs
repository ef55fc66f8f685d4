namespace Vivim.Protocol.Identities;

/// <summary>Tells an approval with a person's own key from one that rests on their client's word.</summary>
public static class GrantApprovals
{
    private const string ClientSuffix = ", in the client";

    /// <summary>Who the log names if only the client says that its user has answered.</summary>
    public static string NameClientOf(string owner) => owner + ClientSuffix;

    /// <summary>Returns <c>client</c> or <c>key</c>, for JSON.</summary>
    public static string GetSource(this V1.DecisionApproval approval) => IsClients(approval) ? "client" : "key";

    /// <summary>Returns the words that follow "approved".</summary>
    public static string DescribeSource(this V1.DecisionApproval approval) =>
        IsClients(approval) ? "on the client's word" : "with the user's own key";

    private static bool IsClients(V1.DecisionApproval approval) =>
        approval.By.EndsWith(ClientSuffix, StringComparison.Ordinal);
}
