using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>Tests commands from a slot move's source that reach the target long after the move has ended.</summary>
public sealed class CommandsAfterSlotMoveTests
{
    private const string Ended = "(error) ERR The import of these slots has ended";

    private readonly TestNode _target = NodeOf("b", First, Begun);

    [Fact]
    public void Late_writes_of_a_cancelled_move_are_refused_after_another_move_of_the_slots_has_completed()
    {
        TestClient late = _target.StartImport();
        SlotMap cancelled = Begun.Cancel("m1")!;
        SlotMap again = cancelled.Begin(Move with { Id = "m2" })!;
        _target.Learn(cancelled, again);
        Bring("m2");
        _target.Learn(again.Complete("m2")!);

        Assert.Equal(Ended, late.Line("INCR hello"));
        Assert.Equal("\"5\"", _target.Line("GET hello"));
    }

    [Fact]
    public void Late_writes_are_refused_by_a_target_that_was_a_replica_meanwhile()
    {
        TestClient late = _target.StartImport();
        _target.Follow();
        _target.Promote();
        Bring("m1");
        _target.Learn(Completed);

        Assert.Equal(Ended, late.Line("DEL hello"));
        Assert.Equal("\"5\"", _target.Line("GET hello"));
    }

    [Fact]
    public void A_late_start_does_not_remove_the_keys_that_came_before_a_change_of_role()
    {
        TestClient late = _target.Connect();
        Bring("m1");
        _target.Follow();
        _target.Promote();

        Assert.Equal("(error) ERR This node has changed its role since the connection was made", late.Line("CLUSTER IMPORTSLOTS START m1"));
        _target.Settle();
        _target.Learn(Completed);

        Assert.Equal("\"5\"", _target.Line("GET hello"));
    }

    [Fact]
    public void A_transaction_interrupted_by_the_end_of_the_import_has_no_effect()
    {
        TestClient late = _target.StartImport();
        late.Line("MULTI");
        late.Line("SET foo 1");
        _target.Learn(Begun.Cancel("m1")!);

        Assert.StartsWith("(error) ", late.Line("EXEC"));
        Assert.Equal("(nil)", _target.Line("GET foo"));
    }

    private void Bring(string moveId)
    {
        TestClient source = _target.StartImport(moveId);
        Assert.Equal("OK", source.Line("SET hello 5"));
        Assert.Equal("OK", source.Line($"CLUSTER IMPORTSLOTS END {moveId}"));
    }
}
