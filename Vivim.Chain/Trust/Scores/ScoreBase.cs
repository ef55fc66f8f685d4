namespace Vivim.Chain.Trust.Scores;

/// <summary>
/// What a person gains in each step without any follower. Each part is something that fakes cannot multiply.
/// </summary>
internal readonly record struct ScoreBase(long Operator, long Domain, long Stake)
{
    public long Total => Operator + Domain + Stake;
}
