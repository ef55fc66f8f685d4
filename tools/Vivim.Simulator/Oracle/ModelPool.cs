using Vivim.Protocol.Keys;

namespace Vivim.Simulator.Oracle;

/// <summary>A pool as the specification describes it: an account, and every holder's shares.</summary>
internal sealed class ModelPool(TokenAccounts accounts, string account)
{
    private readonly Dictionary<PublicKey, ulong> holders = [];

    public string Account => account;

    public ulong Tokens => accounts[account];

    public ulong Shares => holders.Values.Aggregate(0UL, (sum, shares) => sum + shares);

    public ulong this[PublicKey holder] => holders.GetValueOrDefault(holder);

    public static ulong Multiply(ulong amount, ulong numerator, ulong denominator) =>
        (ulong)((UInt128)amount * numerator / denominator);

    public ulong ToShares(ulong amount) => Shares == 0 ? amount : Multiply(amount, Shares, Tokens);

    public ulong ToTokens(ulong shares) => shares == 0 ? 0 : Multiply(shares, Tokens, Shares);

    public void Buy(PublicKey holder, string payer, ulong amount)
    {
        holders[holder] = this[holder] + ToShares(amount);
        accounts.Move(payer, account, amount);
    }

    /// <summary>Moves what the shares are worth to another account.</summary>
    /// <returns>That amount.</returns>
    public ulong Sell(PublicKey holder, ulong shares, string payee)
    {
        var amount = ToTokens(shares);
        holders[holder] = this[holder] - shares;
        accounts.Move(account, payee, amount);
        return amount;
    }
}
