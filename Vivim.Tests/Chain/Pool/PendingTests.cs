using Vivim.Chain.Pool;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Chain.Pool;

/// <summary>What a partition tells a sender: why a transaction waits, which nonce is free, and what it would say to another.</summary>
public sealed class PendingTests
{
    private readonly FloodedPool pool = new();

    [Fact]
    public void A_transaction_behind_a_gap_names_the_missing_nonce_until_that_comes()
    {
        var (first, third) = (FloodedPool.Follow(1, 0), FloodedPool.Follow(1, 2));
        pool.Submit(first);
        pool.Submit(third);

        Assert.Equal(new PendingState(1), pool.Core.PendingOf(first.Id));
        Assert.Equal(new PendingState(1, RefusalReason.NonceGap, MissingNonce: 1), pool.Core.PendingOf(third.Id));
        pool.Submit(FloodedPool.Follow(1, 1));
        Assert.Equal(new PendingState(1), pool.Core.PendingOf(third.Id));
        Assert.Equal(new NonceFound(3, 3, 0), pool.Core.FindNonce(first.Sender));
    }

    [Fact]
    public void A_transaction_that_waits_for_a_window_names_its_first_height()
    {
        var (follow, registration) = (FloodedPool.Follow(1, 1), FloodedPool.Registration(2, 0));
        pool.Submit(follow);
        pool.Submit(registration);

        // Another operator's pool has supplied what used up the sender's quota and the chain's registrations.
        var spent = new AccountRecord(1, 0, FloodedPool.Parameters.QuotaActions, 0, 0);
        pool.Core.OnCommitted(FloodedPool.TipAt(1, registrationsLeft: 0), new Dictionary<Did, ulong>());
        pool.Core.Refresh(new Dictionary<Did, AccountRecord> { [follow.Sender] = spent });

        Assert.Equal(new PendingState(100, RefusalReason.QuotaExceeded), pool.Core.PendingOf(follow.Id));
        Assert.Equal(new PendingState(100, RefusalReason.RegistrationsExceeded), pool.Core.PendingOf(registration.Id));
    }

    [Fact]
    public void Parked_transactions_do_not_use_up_the_quota_of_the_nonce_that_they_wait_for()
    {
        pool.Know(FloodedPool.PersonOf(1), new AccountRecord(0, 0, FloodedPool.Parameters.QuotaActions - 2, 0, 0));
        Assert.All([1UL, 2UL], nonce => Assert.True(pool.Submit(FloodedPool.Follow(1, nonce)).Admit));

        Assert.True(pool.Submit(FloodedPool.Follow(1, 0)).Admit);
        Assert.Equal(RefusalReason.QuotaExceeded, pool.Core.PendingOf(FloodedPool.Follow(1, 2).Id)?.ParkedFor);
        Assert.Equal(RefusalReason.QuotaExceeded, pool.Submit(FloodedPool.Follow(1, 3)).Refusal?.Reason);
    }

    [Fact]
    public void An_address_that_has_had_its_share_of_registrations_learns_the_next_window()
    {
        var refusal = Enumerable.Range(0, 2_000).Select(key => pool.Submit(FloodedPool.Registration(key, 0), "192.0.2.1").Refusal)
            .OfType<Refusal>().First();

        Assert.Equal(ErrorReason.RegistrationsLimited, SeenRefusal.ReasonOf(ErrorReason.All[refusal.Code].Because(null, refusal.Metadata)));
        Assert.Equal(100UL, refusal.Metadata.RetryHeight);
    }

    [SeededProperty(cases: 50)]
    public void A_simulation_foretells_the_admission_and_the_free_nonce_is_always_taken(int seed)
    {
        var (own, random, sender) = (new FloodedPool(), new Random(seed), FloodedPool.PersonOf(1));
        for (var step = 0; step < 40; step++)
        {
            if (random.Next(6) == 0) own.CommitBlock(random.Next(4));
            var free = Math.Max(own.AccountOf(sender).Nonce, own.Core.FindNonce(sender).NextFreeNonce);
            var transaction = FloodedPool.Follow(1, (ulong)Math.Max(0, (long)free + random.Next(-3, 4)), body: 200 + step);

            var foretold = own.Core.Simulate(transaction, own.AccountOf(sender), "");
            var refusal = own.Submit(transaction).Refusal;

            Assert.Equal((refusal, own.Core.PendingOf(transaction.Id)), (foretold.Refusal, foretold.Pending));
            if (transaction.Nonce == free) Assert.Null(refusal);
            if (refusal is not null) Assert.Equal(free, refusal.Metadata.NextFreeNonce);
        }
    }
}
